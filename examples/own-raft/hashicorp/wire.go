package main

import (
	"encoding/base64"
	"encoding/binary"
	"reflect"
	"time"
)

// This file encodes message bodies. A body is the number of its RPC and then each field of the
// library's request or response, as varints in base64. Encoding them as JSON would take a third of
// the run time.

// encode returns the body for a request or response. encoding/json later writes it in base64.
func encode(rpc uint64, message any) []byte {
	return appendValue(binary.AppendUvarint(make([]byte, 0, 64), rpc), reflect.ValueOf(message))
}

// appendValue appends v to the bytes as varints: a struct field by field, and a slice after its length.
func appendValue(to []byte, v reflect.Value) []byte {
	switch v.Kind() {
	case reflect.Pointer:
		return appendValue(to, v.Elem())
	case reflect.Struct:
		for i := range fieldCount(v) {
			to = appendValue(to, v.Field(i))
		}
		return to
	case reflect.Slice:
		to = binary.AppendUvarint(to, uint64(v.Len()))
		for i := range v.Len() {
			to = appendValue(to, v.Index(i))
		}
		return to
	case reflect.Bool:
		if v.Bool() {
			return append(to, 1)
		}
		return append(to, 0)
	case reflect.Int, reflect.Int64:
		return binary.AppendUvarint(to, uint64(v.Int()))
	}
	return binary.AppendUvarint(to, v.Uint())
}

// fieldCount returns how many fields of a struct are encoded. It skips timestamps, such as the time
// at which an entry was appended, because only metrics use them.
func fieldCount(v reflect.Value) int {
	if v.Type() == reflect.TypeFor[time.Time]() {
		return 0
	}
	return v.NumField()
}

// payload is the part of a message body that is not decoded yet.
type payload []byte

// decode splits a body, given as a JSON string, into its RPC number and the remaining payload.
func decode(body []byte) (rpc uint64, rest payload) {
	rest = must(base64.StdEncoding.AppendDecode(nil, body[1:len(body)-1]))
	rpc = rest.readUvarint()
	return rpc, rest
}

// decodeInto decodes the payload into the request or response that message points to.
func (p payload) decodeInto(message any) { p.readValue(reflect.ValueOf(message).Elem()) }

func (p *payload) readUvarint() uint64 {
	number, size := binary.Uvarint(*p)
	*p = (*p)[size:]
	return number
}

// readValue decodes the start of the payload into v, and removes those bytes from the payload.
func (p *payload) readValue(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		p.readValue(v.Elem())
	case reflect.Struct:
		for i := range fieldCount(v) {
			p.readValue(v.Field(i))
		}
	case reflect.Slice:
		count := int(p.readUvarint())
		v.SetZero()
		v.Grow(count)
		v.SetLen(count)
		for i := range count {
			p.readValue(v.Index(i))
		}
	case reflect.Bool:
		v.SetBool(p.readUvarint() != 0)
	case reflect.Int, reflect.Int64:
		v.SetInt(int64(p.readUvarint()))
	default:
		v.SetUint(p.readUvarint())
	}
}
