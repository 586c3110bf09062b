package labrpc

import "reflect"

// learnOutcome looks for the field that tells acceptance from rejection in a reply without a boolean for
// that, such as a status code. A field qualifies if a model gives it different values in the two cases.
// It also checks a boolean that was recognised by its name, if the reply has another: a field named OK may
// mean only that the request arrived.
func (l *learner) learnOutcome(m *method) {
	_, hint := m.inReply.fields[m.outcomeName()].hint()
	if len(m.inArgs.gaps) > 0 || !m.inReply.has("term") || len(m.inReply.others) == 0 || hint != "" {
		return
	}
	d := l.newModel()
	defer d.stop()
	var accepted, rejected []exchange
	if m.call == "RequestVote" {
		accepted = []exchange{d.requestVote(modelSender, laterTerm)}
		rejected = []exchange{d.requestVote(modelRival, sameTerm), d.requestVote(modelSender, earlierTerm)}
	} else {
		const beyond = 2 * modelLast
		accepted = []exchange{d.fill(), d.append(modelLast, modelSecondTerm, modelLast, laterTerm)}
		rejected = []exchange{
			d.append(modelMiddle, modelFirstTerm, modelLast, earlierTerm), d.append(modelLast, modelSecondTerm, modelLast, earlierTerm),
			d.append(beyond, modelSecondTerm, beyond+1, laterTerm), d.append(modelLast, modelSecondTerm+1, modelLast+1, laterTerm),
		}
	}
	// The name is trusted unless the boolean is set in both refused votes, or for both mismatched logs.
	named, isNamed := m.inReply.fields[m.outcomeName()]
	mismatched := rejected[len(rejected)-2:]
	if isNamed {
		if values := m.valuesOf(named, mismatched); len(values) < 2 || contains(values, "false") {
			return
		}
	}
	for _, f := range m.possibleOutcomes() {
		if found, isDistinct := m.outcomeIn(f, accepted, rejected); isDistinct && m.isFixed(f, d, accepted) {
			traits.Outcomes[m.name] = found
			return
		}
	}
	// A follower that reports success for a mismatched log has a bug, unless it rejects through another field.
	for _, f := range m.inReply.others {
		found, isDistinct := m.outcomeIn(f, accepted, mismatched)
		isConstant := isDistinct && found.Rejected[0] == found.Rejected[len(found.Rejected)-1]
		if isNamed && isConstant && m.extra(f, m.call+" response").Meaning != "ignored" {
			traits.Doubts = append(traits.Doubts, problem{Text: "the lab cannot tell whether " + named.name + " or " + f.name + " rejects a request"})
		}
	}
}

func isOutcome(jsonName string) bool { return jsonName == "voteGranted" || jsonName == "success" }

// hintedCode returns the number or string that the --hint file names as the outcome.
func hintedCode(fields []field) (field, bool) {
	for _, f := range fields {
		if _, hint := f.hint(); isOutcome(hint) && isScalar(f.kind) {
			return f, true
		}
	}
	return field{}, false
}

// isFixed reports whether a field accepts with a constant, rather than with an index, a term or the candidate's
// number. Fake peers repeat the model's value.
func (m *method) isFixed(f field, d model, accepted []exchange) bool {
	if !isNumber(f.kind) || f.isFlag() {
		return true
	}
	var other exchange
	if m.call == "RequestVote" {
		other = d.requestVote(modelRival, laterTerm)
	} else {
		other = d.append(modelLast, modelSecondTerm, modelLast+1, laterTerm)
	}
	values := m.valuesOf(f, []exchange{other})
	return len(values) == 0 || contains(m.valuesOf(f, accepted), values[0])
}

// outcomeIn collects the values of a field, and reports whether they tell the two groups of replies apart.
func (m *method) outcomeIn(f field, accepted, rejected []exchange) (found outcomeField, isDistinct bool) {
	found = outcomeField{f.name, m.valuesOf(f, accepted), m.valuesOf(f, rejected)}
	isDistinct = len(found.Accepted) > 0 && len(found.Rejected) > 0
	for _, value := range found.Accepted {
		isDistinct = isDistinct && !contains(found.Rejected, value)
	}
	return found, isDistinct
}

// possibleOutcomes lists the extra fields of a reply that may hold the outcome. A string without a telling
// name comes last, because it may be a message for people that varies with the request.
func (m *method) possibleOutcomes() (fields []field) {
	if f, isHinted := hintedCode(m.inReply.others); isHinted {
		return []field{f}
	}
	isNamed := m.inReply.has(m.outcomeName())
	var texts []field
	for _, f := range m.inReply.others {
		switch {
		case isNamed && !isBool(f.kind):
		case f.isFlag() || f.matches(granted):
			fields = append(fields, f)
		case f.kind.Kind() == reflect.String:
			texts = append(texts, f)
		}
	}
	return append(fields, texts...)
}

func (m *method) valuesOf(f field, exchanges []exchange) (values []string) {
	for _, e := range exchanges {
		if e.method == m && e.response.IsValid() {
			values = append(values, jsonOf(f.of(e.response)))
		}
	}
	return values
}
