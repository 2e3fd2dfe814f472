package bubble

// These functions are implemented in runtime.go.in. The script `overlay` in this folder adds that file
// to Go's runtime, for `go build -overlay`. A program that is built without that flag fails to link.

import _ "unsafe" // for go:linkname

// run calls f in a new bubble (a group of goroutines with a fake clock), as synctest.Test does, but
// needs no test. Goroutines that are still blocked when f returns stay blocked.
//
//go:linkname run
func run(f func())

// advance moves the clock of the caller's bubble in one jump, and seeds its random numbers.
//
//go:linkname advance
func advance(ns int64, seed uint64)

// nextTimer returns the time until the first timer of the caller's bubble ends, if one is set.
//
//go:linkname nextTimer
func nextTimer() (ns int64, ok bool)

// onFatalPanic makes a goroutine call handler when its panic is about to end the program.
//
//go:linkname onFatalPanic
func onFatalPanic(handler func(value any))
