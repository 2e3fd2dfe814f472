package main

import (
	"encoding/base64"
	"encoding/binary"
	"reflect"
	"time"
)

// The body of a message is the number of its RPC and then each field of the library's request or
// response, as varints in base64. As JSON they would take a third of a run.

// encode returns a body; encoding/json writes it in base64.
func encode(rpc uint64, message any) []byte {
	return appendValue(binary.AppendUvarint(make([]byte, 0, 64), rpc), reflect.ValueOf(message))
}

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

// fieldCount leaves out the time at which an entry was appended: only metrics use it.
func fieldCount(v reflect.Value) int {
	if v.Type() == reflect.TypeFor[time.Time]() {
		return 0
	}
	return v.NumField()
}

// payload is what has not been read of a body.
type payload []byte

// decode takes a body as a JSON string.
func decode(body []byte) (rpc uint64, rest payload) {
	rest = must(base64.StdEncoding.AppendDecode(nil, body[1:len(body)-1]))
	rpc = rest.number()
	return rpc, rest
}

// into fills in the request or response that message points to.
func (p payload) into(message any) { p.value(reflect.ValueOf(message).Elem()) }

func (p *payload) number() uint64 {
	number, size := binary.Uvarint(*p)
	*p = (*p)[size:]
	return number
}

func (p *payload) value(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		p.value(v.Elem())
	case reflect.Struct:
		for i := range fieldCount(v) {
			p.value(v.Field(i))
		}
	case reflect.Slice:
		count := int(p.number())
		v.SetZero()
		v.Grow(count)
		v.SetLen(count)
		for i := range count {
			p.value(v.Index(i))
		}
	case reflect.Bool:
		v.SetBool(p.number() != 0)
	case reflect.Int, reflect.Int64:
		v.SetInt(int64(p.number()))
	default:
		v.SetUint(p.number())
	}
}
