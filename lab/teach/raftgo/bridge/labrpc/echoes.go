package labrpc

import (
	"fmt"
	"reflect"
)

// An echo is a field of a reply that repeats a field of the request whose meaning is unknown.
type echo struct{ inRequest, inReply field }

// echoesOf finds the echoes of a method, by sending a model a request with a distinct value in each unknown
// field. A stand-in gets the actual snapshot, so its replies need none.
func (s *Server) echoesOf(actual exchange) []echo {
	m := actual.method
	found, isKnown := s.templates.echoes[m]
	if isKnown || m.call == "InstallSnapshot" {
		return found
	}
	s.templates.echoes[m] = nil
	var marked []field
	for _, f := range m.inArgs.others {
		if m.extra(f, m.call).Meaning == "" && !f.isFlag() && (isNumber(f.kind) || f.kind.Kind() == reflect.String) {
			marked = append(marked, f)
		}
	}
	if len(marked) == 0 {
		return nil
	}
	usual := s.modelExchange(actual, "accepted")
	if !usual.response.IsValid() || usual.method != m {
		return nil
	}
	request := copyOf(usual.request)
	for i, f := range marked {
		if mark := int64(7*laterTerm + i); isNumber(f.kind) {
			setNumber(f.in(request), mark)
		} else {
			f.in(request).SetString(fmt.Sprint(mark))
		}
	}
	d := s.newModel()
	defer d.stop()
	if m.call == "AppendEntries" {
		d.fill()
	}
	e := d.send(m, request, laterTerm)
	for _, f := range m.inReply.others {
		for _, own := range marked {
			if e.response.IsValid() && own.kind == f.kind && jsonOf(own.of(request)) == jsonOf(f.of(e.response)) {
				found = append(found, echo{own, f})
			}
		}
	}
	s.templates.echoes[m] = found
	return found
}
