package main

import (
	"fmt"
	"go/token"
	"go/types"
	"reflect"
	"strings"
)

// pair is something in a release, and its counterpart in the tree.
type pair[T any] struct{ old, current T }

// place names the use of a type, such as "State.Staking, result 1".
type place struct {
	packages pair[*types.Package]
	name     string
}

func (p place) with(format string, args ...any) place {
	return place{p.packages, p.name + fmt.Sprintf(format, args...)}
}

// reachable collects the types that a program can use through exported names, even if it cannot import their package.
// It walks a release and the tree in step. It stops where their structures differ, which apidiff reports.
type reachable struct {
	visited map[pair[*types.Named]]bool

	// types contains the named types of this module and all type arguments, by package and place.
	types map[pair[*types.Package]]map[string]pair[types.Type]

	jsonNames map[place]pair[string]
}

func newReachable() *reachable {
	return &reachable{
		visited:   map[pair[*types.Named]]bool{},
		types:     map[pair[*types.Package]]map[string]pair[types.Type]{},
		jsonNames: map[place]pair[string]{},
	}
}

func (r *reachable) add(at place, old, current types.Type) {
	if r.types[at.packages] == nil {
		r.types[at.packages] = map[string]pair[types.Type]{}
	}
	r.types[at.packages][at.name] = pair[types.Type]{old, current}
}

func (r *reachable) walkPackage(p pair[*types.Package]) {
	for _, name := range p.old.Scope().Names() {
		if current := p.current.Scope().Lookup(name); current != nil && token.IsExported(name) {
			r.walk(place{p, name}, p.old.Scope().Lookup(name).Type(), current.Type())
		}
	}
}

// container is a pointer, a slice, an array or a channel.
type container interface{ Elem() types.Type }

func (r *reachable) walk(at place, old, current types.Type) {
	old = types.Unalias(old)
	current = types.Unalias(current)
	if reflect.TypeOf(old) != reflect.TypeOf(current) {
		return
	}

	switch old := old.(type) {
	case *types.Named:
		r.walkArguments(at, old.TypeArgs(), current.(*types.Named).TypeArgs())
		r.walkNamed(old.Origin(), current.(*types.Named).Origin())
	case *types.Struct:
		r.walkFields(at, old, current.(*types.Struct))
		r.walkMethods(at, types.NewPointer(old), types.NewPointer(current))
	case *types.Interface:
		r.walkMethods(at, old, current)
	case *types.Signature:
		r.walkSignature(at, old, current.(*types.Signature))
	case *types.Map:
		r.walk(at.with(", key"), old.Key(), current.(*types.Map).Key())
		r.walk(at, old.Elem(), current.(*types.Map).Elem())
	case container:
		r.walk(at, old.Elem(), current.(container).Elem())
	}
}

func (r *reachable) walkNamed(old, current *types.Named) {
	both := pair[*types.Named]{old, current}
	if r.visited[both] || !isInModule(old) || !isInModule(current) {
		return
	}
	r.visited[both] = true

	at := place{pair[*types.Package]{old.Obj().Pkg(), current.Obj().Pkg()}, old.Obj().Name()}
	r.add(at, old, current)

	r.walkConstraints(at, old.TypeParams(), current.TypeParams())
	r.walk(at, old.Underlying(), current.Underlying())
	r.walkMethods(at, types.NewPointer(old), types.NewPointer(current))
}

func isInModule(t *types.Named) bool {
	p := t.Obj().Pkg()
	return p != nil && strings.HasPrefix(p.Path()+"/", modulePrefix)
}

func (r *reachable) walkArguments(at place, old, current *types.TypeList) {
	for i := range min(old.Len(), current.Len()) {
		argument := at.with(", type argument %d", i+1)
		r.add(argument, old.At(i), current.At(i))
		r.walk(argument, old.At(i), current.At(i))
	}
}

func (r *reachable) walkConstraints(at place, old, current *types.TypeParamList) {
	for i := range min(old.Len(), current.Len()) {
		r.walk(at.with(", constraint %d", i+1), old.At(i).Constraint(), current.At(i).Constraint())
	}
}

func (r *reachable) walkSignature(at place, old, current *types.Signature) {
	r.walkConstraints(at, old.TypeParams(), current.TypeParams())
	r.walkTuple(at.with(", parameter"), old.Params(), current.Params())
	r.walkTuple(at.with(", result"), old.Results(), current.Results())
}

func (r *reachable) walkTuple(at place, old, current *types.Tuple) {
	if old.Len() != current.Len() {
		return
	}

	for i := range old.Len() {
		r.walk(at.with(" %d", i+1), old.At(i).Type(), current.At(i).Type())
	}
}

func (r *reachable) walkMethods(at place, old, current types.Type) {
	methods := types.NewMethodSet(current)
	for was := range types.NewMethodSet(old).Methods() {
		name := was.Obj().Name()
		if is := methods.Lookup(nil, name); is != nil && token.IsExported(name) {
			r.walk(at.with(".%s", name), was.Obj().Type(), is.Obj().Type())
		}
	}
}

func (r *reachable) walkFields(at place, old, current *types.Struct) {
	fields := selectableFields(current)
	for name, was := range selectableFields(old) {
		is, exists := fields[name]
		if !exists {
			continue
		}

		member := at.with(".%s", name)
		r.jsonNames[member] = pair[string]{was.jsonName, is.jsonName}
		if was.Exported() {
			r.walk(member, was.Type(), is.Type())
		}
	}
}

type taggedField struct {
	*types.Var
	jsonName string
}

// selectableFields returns the own and the promoted fields of a struct by name. A field hides deeper ones.
func selectableFields(s *types.Struct) map[string]taggedField {
	fields := map[string]taggedField{}
	for queue := []*types.Struct{s}; len(queue) > 0; queue = queue[1:] {
		for i := range queue[0].NumFields() {
			field := queue[0].Field(i)
			if _, isHidden := fields[field.Name()]; isHidden {
				continue
			}

			jsonName, _, _ := strings.Cut(reflect.StructTag(queue[0].Tag(i)).Get("json"), ",")
			fields[field.Name()] = taggedField{field, jsonName}

			t := field.Type().Underlying()
			if pointer, ok := t.(*types.Pointer); ok {
				t = pointer.Elem().Underlying()
			}
			if embedded, ok := t.(*types.Struct); ok && field.Embedded() {
				queue = append(queue, embedded)
			}
		}
	}
	return fields
}
