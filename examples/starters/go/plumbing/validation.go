package plumbing

// These functions read the parts of an HTTP request. Each returns a problem if its part is invalid.

import (
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	valueBytesMax = 64 << 10
	bodyBytesMax  = 1 << 20
)

var (
	keyPattern       = regexp.MustCompile(`^[A-Za-z0-9._-]{1,256}$`)
	mediaTypePattern = regexp.MustCompile(`(?i)^application/json *(; *charset="?utf-8"?)?$`)
	// Matches each escape in JSON. The group captures an unpaired surrogate, which Go would silently replace.
	escapePattern = regexp.MustCompile(`(?i)\\(?:ud[89ab]..\\ud[c-f]..|(ud[89a-f])|.)`)
)

func authorize(request *http.Request) problem {
	given, expected := request.Header.Get("Authorization"), "Bearer "+clusterToken
	if clusterToken == "" || subtle.ConstantTimeCompare([]byte(given), []byte(expected)) == 0 {
		return newProblem("unauthorized", "the request needs the cluster's token")
	}
	return nil
}

func keyOf(part string) (string, problem) {
	key, err := url.PathUnescape(part)
	if err != nil || !keyPattern.MatchString(key) || key == "." || key == ".." {
		return "", newProblem("bad-request", "a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..")
	}
	return key, nil
}

// fieldsOf parses the body, which must be a JSON object with exactly these fields.
func fieldsOf[Value any](request *http.Request, names ...string) (map[string]Value, problem) {
	if !mediaTypePattern.MatchString(request.Header.Get("Content-Type")) {
		return nil, newProblem("unsupported-media-type", "the body must be application/json")
	}
	body, err := io.ReadAll(io.LimitReader(request.Body, bodyBytesMax+1))
	if len(body) > bodyBytesMax {
		return nil, newProblem("too-large", fmt.Sprintf("the body must be at most %d bytes long", bodyBytesMax))
	}
	isUnpaired := func(match [][]byte) bool { return match[1] != nil }
	if !utf8.Valid(body) || slices.ContainsFunc(escapePattern.FindAllSubmatch(body, -1), isUnpaired) {
		return nil, newProblem("bad-request", "the body must be UTF-8, without unpaired surrogates")
	}
	var fields map[string]Value
	slices.Sort(names)
	if err != nil || json.Unmarshal(body, &fields) != nil || !slices.Equal(slices.Sorted(maps.Keys(fields)), names) {
		return nil, newProblem("bad-request", "the body must be an object with valid "+strings.Join(names, " and "))
	}
	return fields, nil
}

// valuesOf parses a body of register values. Only "from" may be null.
func valuesOf(request *http.Request, names ...string) (map[string]*string, problem) {
	values, invalid := fieldsOf[*string](request, names...)
	for name, value := range values {
		if value == nil && name != "from" {
			return nil, newProblem("bad-request", name+" must be a string")
		}
		if value != nil && len(*value) > valueBytesMax {
			return nil, newProblem("too-large", fmt.Sprintf("%s is longer than %d bytes", name, valueBytesMax))
		}
	}
	return values, invalid
}

func membersOf(request *http.Request) (Members, problem) {
	fields, invalid := fieldsOf[[]string](request, "voters", "learners")
	if invalid != nil {
		return Members{}, invalid
	}
	voters, learners := fields["voters"], fields["learners"]
	if len(voters) == 0 || learners == nil {
		return Members{}, newProblem("bad-request", "voters and learners must be lists, with at least one voter")
	}
	names := slices.Concat(voters, learners)
	for position, name := range names {
		if addresses[name] == "" || slices.Contains(names[:position], name) {
			return Members{}, newProblem("bad-request", "each name must be in RAFT_PEERS, and appear only once")
		}
	}
	return Members{Voters: voters, Learners: learners}, nil
}
