package labrpc

import (
	"reflect"
	"time"
)

const (
	electionTimeout = 5 * time.Second // any working Raft wins an election within this time
	appendTimeout   = 2 * time.Second // and sends a new entry within this time after the response to a heartbeat
	stepTimeout     = time.Second
	learnerCommand  = "learn"
)

// Learn finds out the Traits of a student's Raft, and saves them in the folder data. It starts an instance
// with an empty log, lets it win an election and replicate some entries, and compares its messages with what
// is known to be true. Learn must run in a separate process, because many students' Rafts cannot be stopped.
func Learn(data string, makeModel MakeModel, compact Compact) error {
	traits = Traits{Handlers: map[string]string{}, Extras: map[string]extra{}, PeerFields: map[string]string{}, Outcomes: map[string]outcomeField{}}
	l := &learner{Server: NewServer("leader", make([]string, modelPeers))}
	l.Model, l.peers[modelID] = makeModel, l.Me
	l.leader = makeModel(modelPeers, modelID, l.handle)
	l.methods = readMethods(l.leader.Type())
	close(l.ready)
	isComplete := l.learnVotes() && l.learnAppends()
	isSettled := isComplete && l.learnMore()
	l.update(func() { traits.Fatal, traits.Partial = l.methods.problems() })
	// Save the traits now, because the last steps send requests that can crash a faulty Raft.
	if err := saveTraits(data); err != nil || !isComplete || len(traits.Fatal) > 0 {
		return err
	}
	l.checkTranslation()
	l.update(func() { traits.Fatal = traits.Doubts })
	l.learnAcknowledgement()
	if err := saveTraits(data); err != nil {
		return err
	}
	l.learnSnapshotOrigin(compact)
	if isSettled {
		shareTraits()
	}
	return saveTraits(data)
}

// isMapped reports whether every field of Figure 2 is mapped. Extra fields may still be unknown.
func (m *method) isMapped() bool {
	_, hasOutcome := traits.Outcomes[m.name]
	return m.call != "" && len(m.inArgs.gaps)+len(m.inEntry.gaps) == 0 && (hasOutcome || len(m.inReply.gaps) == 0)
}

// learnVotes waits for the election. It returns false if there is nothing more to learn.
func (l *learner) learnVotes() bool {
	isHopeless := func(r request) bool {
		l.traitsLock.RLock()
		defer l.traitsLock.RUnlock()
		return r.call == "" || (traits.Handlers["RequestVote"] == r.name || r.isForPreVotes) && !r.isMapped()
	}
	leads := func() bool { return l.leader.MethodByName("GetState").Call(nil)[1].Bool() }
	l.waitUntil(electionTimeout, func() bool { return len(l.sent(isHopeless)) > 0 || leads() })
	isElected := leads()
	// Without a won election, the samples may be pre-votes only, and the bridge may have responded wrongly.
	l.update(func() {
		if !isElected {
			traits.PreVote = nil
		}
	})
	l.learnFromRequests(isElected)
	return isElected
}

// learnAppends waits for the first append with entries. If none comes, it responds to heartbeats, because some
// leaders wait for that.
func (l *learner) learnAppends() bool {
	l.update(func() { traits.Append = traits.Vote }) // the best estimate until the Raft has sent entries
	var appends []request
	hasSentEntries := func() bool {
		l.learnPlaceholder()
		appends = l.sent(func(r request) bool {
			_, hasOwnEntry := r.origin()
			return r.call == "" || hasOwnEntry || len(r.inArgs.gaps) > 0 || r.hasEntries() && len(r.inEntry.gaps) > 0
		})
		if len(appends) == 0 {
			l.start(1)
		}
		return len(appends) > 0
	}
	if !l.waitUntil(stepTimeout, hasSentEntries) {
		l.respondWith(func(m *method, args reflect.Value, to int) reflect.Value {
			if m.entriesIn(args).Len() > 0 {
				return reflect.Value{}
			}
			return l.accept(m, args, to)
		})
		l.waitUntil(appendTimeout, hasSentEntries)
	}
	l.learnFromRequests(true)
	if len(appends) == 0 || !appends[0].hasEntries() || len(appends[0].inArgs.gaps)+len(appends[0].inEntry.gaps) > 0 {
		return false
	}
	l.update(func() {
		l.learnOrigin(appends)
	})
	return appends[0].isMapped()
}

// learnMore collects more kinds of appends if the first ones leave a doubt: heartbeats, and appends of
// different lengths further on in the log. Most solutions need none, and their nodes start sooner. It returns
// false if a step timed out.
func (l *learner) learnMore() bool {
	m, hasDoubt := l.methods.handlerFor("AppendEntries"), false
	for _, p := range m.parts() {
		for _, f := range p.others {
			hasDoubt = hasDoubt || !contains([]string{"from", "to", "ignored"}, m.extra(f, p.call).Meaning) && !f.matches(entryIndex)
		}
	}
	for _, other := range l.methods {
		hasDoubt = hasDoubt || other != m && other.call == "AppendEntries" || other.call == ""
	}
	isSettled := !hasDoubt
	if hasDoubt && l.replicate(1) && l.replicate(3) {
		isIdle := func(r request) bool { return r.call == "AppendEntries" && !r.hasEntries() }
		before := len(l.sent(isIdle))
		isSettled = l.waitUntil(stepTimeout, func() bool { return len(l.sent(isIdle)) > before+modelPeers })
	}
	l.learnFromRequests(true)
	return isSettled
}

// learnFromRequests updates the handlers and, if the requests are reliable samples, the meanings of the extra
// fields.
func (l *learner) learnFromRequests(areSamples bool) {
	requests := l.sent(func(request) bool { return true })
	l.update(func() {
		samples := map[*method]map[string][]sample{}
		for _, r := range requests {
			l.noteHandler(r)
			if samples[r.method] == nil {
				samples[r.method] = map[string][]sample{}
			}
			own, entries := samples[r.method], r.entriesIn(r.args)
			own[r.call] = append(own[r.call], sample{r.args, situation{from: modelID, to: r.to, count: entries.Len()}})
			for i := 0; i < entries.Len() && r.inEntry.has("command"); i++ {
				commands := int(oneIf(r.inEntry.fields["command"].of(entries.Index(i)).Interface() == learnerCommand))
				index := r.inArgs.get(r.args, "prevLogIndex") + 1 + int64(i)
				own["entry"] = append(own["entry"], sample{entries.Index(i), situation{count: commands, index: index}})
			}
		}
		for m, own := range samples {
			for _, p := range m.parts() {
				for _, f := range p.others {
					if _, hint := f.hint(); areSamples && hint == "" && len(own[p.call]) > 0 {
						m.noteExtra(f, p.call, explain(f, p.call, own[p.call]))
					}
				}
			}
		}
	})
}

func (m *method) noteExtra(f field, call string, e extra) {
	traits.Extras[m.name+" "+f.name] = e
	if call == "AppendEntries" && (e.Meaning == "from" || e.Meaning == "to") {
		traits.PeerFields[f.words] = e.Meaning
	}
}

// noteHandler records which method a request was sent to. Heartbeats may have a method of their own.
func (l *learner) noteHandler(r request) {
	kind := kindOf(r.call, r.entriesIn(r.args).Len())
	known := traits.Handlers[kind]
	switch {
	case r.isPreVote(r.args):
		traits.PreVoteHandler = r.name
	case r.call != "" && (known == "" || kind == "heartbeat" && known == traits.Handlers["AppendEntries"]):
		traits.Handlers[kind] = r.name
	case r.call != "" && (known == r.name || r.name == traits.Handlers["AppendEntries"]):
	case !contains(traits.OtherRPCs, r.name):
		traits.OtherRPCs = append(traits.OtherRPCs, r.name)
	}
}
