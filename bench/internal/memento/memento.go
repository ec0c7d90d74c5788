package memento

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
)

// The first number of a pointer or an interface. A larger number selects a shared pointer or one of scalars.
const (
	isNil = iota
	isOwned
	isListed
)

// scalars lists the types that an interface may hold.
var scalars = []reflect.Type{
	reflect.TypeFor[bool](), reflect.TypeFor[float64](), reflect.TypeFor[int](), reflect.TypeFor[int64](),
	reflect.TypeFor[string](),
}

var errMismatch = errors.New("the data does not match the values")

// codec holds the data that was saved so far, or that remains to be restored.
type codec struct {
	data   []byte
	shared []any
	fields map[reflect.Type][]int // caches fieldsOf, because a timeline has many thousands of rows
	err    error
}

// Save returns the state of the values that roots point to.
func Save(shared []any, roots ...any) ([]byte, error) {
	c := &codec{shared: shared, fields: map[reflect.Type][]int{}}
	for _, root := range roots {
		c.save(reflect.ValueOf(root).Elem())
	}
	return c.data, c.err
}

// Restore is the inverse of [Save]. After an error, the values are undefined.
func Restore(data []byte, shared []any, roots ...any) error {
	c := &codec{data: data, shared: shared, fields: map[reflect.Type][]int{}}
	for _, root := range roots {
		c.restore(reflect.ValueOf(root).Elem())
	}
	if len(c.data) > 0 {
		return errMismatch
	}
	return c.err
}

// fieldsOf returns the indexes of a struct's fields that hold state.
func (c *codec) fieldsOf(t reflect.Type) (indexes []int) {
	if cached, ok := c.fields[t]; ok {
		return cached
	}
	for i := range t.NumField() {
		f := t.Field(i)
		if f.Type.Kind() != reflect.Func && f.Type.Kind() != reflect.Chan && f.Tag.Get("memento") != "-" {
			indexes = append(indexes, i)
		}
	}
	c.fields[t] = indexes
	return indexes
}

// eachField calls do with the fields of a struct that hold state. They are settable if the struct is addressable.
func (c *codec) eachField(v reflect.Value, do func(reflect.Value)) {
	for _, i := range c.fieldsOf(v.Type()) {
		field := v.Field(i)
		if field.CanAddr() && !field.CanSet() {
			field = reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
		}
		do(field)
	}
}

func (c *codec) put(n uint64) { c.data = binary.AppendUvarint(c.data, n) }

func (c *codec) putBool(b bool) bool {
	if b {
		c.put(1)
	} else {
		c.put(0)
	}
	return b
}

func (c *codec) save(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		c.putBool(v.Bool())
	case v.CanInt():
		c.put(uint64(v.Int()))
	case v.CanUint():
		c.put(v.Uint())
	case v.CanFloat():
		c.put(math.Float64bits(v.Float()))
	case kind == reflect.String:
		c.put(uint64(v.Len()))
		c.data = append(c.data, v.String()...)
	case kind == reflect.Struct:
		c.eachField(v, c.save)
	case kind == reflect.Array, kind == reflect.Slice && c.putBool(!v.IsNil()):
		c.put(uint64(v.Len()))
		for i := range v.Len() {
			c.save(v.Index(i))
		}
	case kind == reflect.Map && c.putBool(!v.IsNil()):
		c.put(uint64(v.Len()))
		for key, value := range v.Seq2() {
			c.save(key)
			c.save(value)
		}
	case kind == reflect.Slice, kind == reflect.Map: // nil
	case (kind == reflect.Pointer || kind == reflect.Interface) && v.IsNil():
		c.put(isNil)
	case kind == reflect.Pointer:
		if i := slices.IndexFunc(c.shared, func(s any) bool { return reflect.ValueOf(s).Equal(v) }); i >= 0 {
			c.put(uint64(isListed + i))
		} else {
			c.put(isOwned)
			c.save(v.Elem())
		}
	case kind == reflect.Interface && slices.Contains(scalars, v.Elem().Type()):
		c.put(uint64(isListed + slices.Index(scalars, v.Elem().Type())))
		c.save(v.Elem())
	case kind == reflect.Interface:
		c.err = fmt.Errorf("cannot save a %s in an interface", v.Elem().Type())
	default:
		c.err = fmt.Errorf("cannot save a %s", v.Type())
	}
}

// get returns the next number. If it is missing or exceeds limit, this call and all later ones return 0.
func (c *codec) get(limit uint64) uint64 {
	n, size := binary.Uvarint(c.data)
	if size <= 0 || n > limit {
		c.data = nil
		c.err = errMismatch
		return 0
	}
	c.data = c.data[size:]
	return n
}

// getLength returns a number of elements, each of which needs at least one byte.
func (c *codec) getLength() int {
	_, size := binary.Uvarint(c.data)
	return int(c.get(uint64(len(c.data) - max(0, size))))
}

// fresh restores a new value.
func (c *codec) fresh(t reflect.Type) reflect.Value {
	v := reflect.New(t).Elem()
	c.restore(v)
	return v
}

func (c *codec) restore(v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		v.SetBool(c.get(1) == 1)
	case v.CanInt():
		v.SetInt(int64(c.get(math.MaxUint64)))
	case v.CanUint():
		v.SetUint(c.get(math.MaxUint64))
	case v.CanFloat():
		v.SetFloat(math.Float64frombits(c.get(math.MaxUint64)))
	case kind == reflect.String:
		n := c.getLength()
		v.SetString(string(c.data[:n]))
		c.data = c.data[n:]
	case kind == reflect.Struct:
		c.eachField(v, c.restore)
	case kind == reflect.Array, kind == reflect.Slice && c.get(1) == 1:
		if n := c.getLength(); kind == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), n, n))
		}
		for i := range v.Len() {
			c.restore(v.Index(i))
		}
	case kind == reflect.Map && c.get(1) == 1:
		v.Set(reflect.MakeMap(v.Type()))
		for range c.getLength() {
			v.SetMapIndex(c.fresh(v.Type().Key()), c.fresh(v.Type().Elem()))
		}
	case kind == reflect.Pointer:
		c.restorePointer(v)
	case kind == reflect.Interface:
		v.SetZero()
		if n := c.get(uint64(isListed + len(scalars) - 1)); n >= isListed {
			c.set(v, c.fresh(scalars[n-isListed]))
		}
	default:
		v.SetZero()
	}
}

func (c *codec) restorePointer(v reflect.Value) {
	switch n := c.get(uint64(isListed + len(c.shared) - 1)); n {
	case isNil:
		v.SetZero()
	case isOwned:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		c.restore(v.Elem())
	default:
		c.set(v, reflect.ValueOf(c.shared[n-isListed]))
	}
}

func (c *codec) set(v, to reflect.Value) {
	if to.Type().AssignableTo(v.Type()) {
		v.Set(to)
	} else {
		c.data = nil
		c.err = errMismatch
	}
}
