# Raft Lab. `make help` lists the targets; the two that matter first are `make jepsen` and `make test`.

SHELL := /bin/bash
# Everything runs on the Node that package.json pins, whatever Node the machine has.
export PATH := $(CURDIR)/node_modules/.bin:$(PATH)
# A run started from here ends, and cleans up, when this make ends, however it ends.
export RAFT_LAB_STOP_WITH_PARENT := 1
# Node keeps what it made of the sources: the lab and every node it starts are up in half the time.
export NODE_COMPILE_CACHE ?= $(CURDIR)/.cache/node

INSTALLED := node_modules/.installed
RAFT_LAB := ./raft-lab
JEST := NODE_OPTIONS="--experimental-vm-modules --disable-warning=ExperimentalWarning" jest

# What `make jepsen` passes on, where it is given.
CLUSTER ?= auto
NODES ?= 5
TIME ?= 60
SEED ?=
NEMESIS ?= all
MUTANT ?=
# What `make sim` passes on.
SEEDS ?= 500
MINE_SEEDS ?= 10
FIRST_SEED ?=
# What `make sim-mutants` passes on. With RESUME=1 it goes on from where it was broken off, and so do `make power` and `make right-nodes`.
MUTANT_SEEDS ?= 2000
RESUME ?=
# What `make power` passes on: runs of each wrong node.
POWER_SEEDS ?= 3

.DEFAULT_GOAL := help

# A target's help text follows "## ". A further " # " starts a comment, which the help omits.
.PHONY: help
help: ## list the targets
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '{ sub(/ # .*/, "", $$2); printf "  %-16s %s\n", $$1, $$2 }'

.PHONY: install
install: $(INSTALLED) ## install what the project needs; every target does so by itself
	@echo 'Installed. ./raft-lab is the program. To call it from any folder as raft-lab:'
	@echo '  export PATH="$$PATH:$(CURDIR)"'

.PHONY: jepsen
jepsen: $(INSTALLED) ## test the reference node under faults; CLUSTER= NODES= TIME= SEED= NEMESIS= MUTANT= are passed through
	@$(RAFT_LAB) test --cluster $(CLUSTER) --nodes $(NODES) --time $(TIME) --nemesis $(NEMESIS) $(if $(SEED),--seed $(SEED)) $(if $(MUTANT),--mutant $(MUTANT))

.PHONY: sim
sim: $(INSTALLED) ## test the reference core in virtual time; SEEDS= FIRST_SEED= MUTANT= are passed through
	@$(RAFT_LAB) sim --seeds $(SEEDS) $(if $(FIRST_SEED),--first-seed $(FIRST_SEED)) $(if $(MUTANT),--mutant $(MUTANT))

.PHONY: sim-mutants
sim-mutants: $(INSTALLED) ## break every rule of the core in virtual time until it is caught, and write docs/mutants.md; MUTANT_SEEDS= RESUME=1
	@$(RAFT_LAB) sim --mutants --seeds $(MUTANT_SEEDS) --table docs/mutants.md $(if $(RESUME),--resume)

.PHONY: power
power: $(INSTALLED) ## measure which wrong nodes a default run catches from outside, and write docs/power.md; POWER_SEEDS= FIRST_SEED= RESUME=1
	@$(RAFT_LAB) sim --power --seeds $(POWER_SEEDS) --first-seed $(or $(FIRST_SEED),2001) --table docs/power.md --figures lab/check/notes/measured-power.json $(if $(RESUME),--resume)

.PHONY: rules-power
rules-power: $(INSTALLED) ## ask every wrong node the rules of Raft, and write docs/rules-power.md
	@$(RAFT_LAB) sim --rules --table docs/rules-power.md

.PHONY: right-nodes
right-nodes: $(INSTALLED) ## ask right nodes the rules of Raft, half of the rounds beside two busy loops: none may seem broken; ROUNDS= RESUME=1
	@node --conditions=raft-lab:source lab/cli/right-nodes/main.ts --rounds $(or $(ROUNDS),10) $(if $(RESUME),--resume)

.PHONY: mine
mine: $(INSTALLED) ## look for faults after which a wrong node is noticed from outside, and keep them as plans; MUTANT= MINE_SEEDS= FIRST_SEED=
	@$(RAFT_LAB) sim --mine --time 12 --seeds $(MINE_SEEDS) $(if $(MUTANT),--mutant $(MUTANT)) $(if $(FIRST_SEED),--first-seed $(FIRST_SEED))

.PHONY: playground
playground: $(INSTALLED) ## build docs/playground.html: the simulator in a page of its own, with scenes
	@node --conditions=raft-lab:source lab/sim/playground/main.ts docs

.PHONY: site
site: $(INSTALLED) ## build the documentation as a site that any web server can show, into store/site; SITE= for another folder
	@node --conditions=raft-lab:source docs/.vitepress/make-parts.ts
	@vitepress build docs --outDir $(or $(SITE),store/site)

.PHONY: grade
grade: $(INSTALLED) ## grade the class in examples/class; CLASS= RUBRIC= OUT= JOBS= CLUSTER= are passed through
	@$(RAFT_LAB) grade $(or $(CLASS),examples/class) --out $(or $(OUT),store/grades) $(if $(RUBRIC),--rubric $(RUBRIC)) $(if $(JOBS),-j $(JOBS)) $(if $(filter docker process,$(CLUSTER)),--cluster $(CLUSTER))

.PHONY: grade-hostile
grade-hostile: $(INSTALLED) ## grade the class in examples/hostile, which tries to harm whoever grades it, in containers; OUT=
	@rm -rf .cache/hostile && mkdir -p .cache && cp -a examples/hostile .cache/hostile
	@node .cache/hostile/lay-odd-folders.mjs .cache/hostile
	@# 3: the folder whose name nobody can type is not graded.
	@$(RAFT_LAB) grade .cache/hostile --rubric .cache/hostile/rubric.yaml --cluster docker --out $(or $(OUT),store/hostile) || [ $$? = 3 ]

.PHONY: slurm
slurm: ## start a Slurm on this machine alone, for the tests of grading with it (Debian, as root); STOP=1 ends it
	@.ci/slurm.sh $(if $(STOP),stop)

.PHONY: released
released: $(INSTALLED) ## show a known bug of released software (needs python3 or Go): NAME=, VERSION=fixed for what passes; without NAME, list them
	@node --conditions=raft-lab:source examples/released/run.ts $(NAME) $(VERSION)

.PHONY: test
test: $(INSTALLED) ## run the tests for every change; TESTS= for some files or folders. those that this machine cannot run are named at the end
	@$(JEST) $(TESTS)

.PHONY: test-long
test-long: $(INSTALLED) ## run the tests that take minutes: every mutant, every documented command, the whole course, a hostile class
	@$(JEST) $(or $(TESTS),.long.test)

.PHONY: python
python: ## run the tests of the node in Python (needs python3); SEEDS=
	@python3 examples/python/tests/run.py

.PHONY: go
go: ## run the tests of the bridge to course code, which is in Go # SEEDS= is accepted and ignored
	@go vet -C lab/course/bridge ./...
	@go test -C lab/course/bridge ./...

.PHONY: java
java: $(INSTALLED) ## take the starter in Java to the drill's third stage (needs a JDK, 17 or newer) # SEEDS= is accepted and ignored
	@RAFT_LAB_STARTERS=all $(JEST) lab/cli/new.long.test -t 'in java'

.PHONY: starters
starters: $(INSTALLED) ## take each starter to the drill's third stage, by the solutions in examples/solved (needs Go, Rust, a JDK, python3)
	@RAFT_LAB_STARTERS=all $(JEST) lab/cli/new.long.test

.PHONY: check
check: $(INSTALLED) ## types, lint, format, house rules, unused code; also lints Python, Go and shell (needs python3 and Go)
	tsc --noEmit -p .
	eslint .
	prettier --check --log-level warn .
	depcruise checker workloads node lab --config .dependency-cruiser.cjs
	knip --config knip.config.mjs
	tools/lint.sh

.PHONY: fmt
fmt: $(INSTALLED) ## format everything and apply the linters' fixes (needs python3 and Go)
	prettier --write --log-level warn .
	eslint --fix .
	tools/lint.sh --fix

.PHONY: build
build: $(INSTALLED) ## compile what is published, into dist/
	@node tools/build.mjs

.PHONY: pack
pack: build ## pack it into .cache/packs: raft-lab is complete; beside it, the packages that are of use on their own
	@rm -rf .cache/packs && mkdir -p .cache/packs
	npm pack --silent --ignore-scripts --pack-destination .cache/packs . ./checker ./workloads ./node

.PHONY: checker-branch
checker-branch: pack ## make the branch porcupine-ts, from which the checker is installed alone: push it beside main
	@tools/checker-branch.sh

.PHONY: bench-checker
bench-checker: $(INSTALLED) ## measure the checker beside others (needs Go and g++), into bench/results; QUICK=1 only tries it out
	node --conditions=raft-lab:source bench/checker/run.ts $(if $(QUICK),--seeds 1 --scale 0.05 --seconds 2 --out .cache/bench-checker)

.PHONY: fuzz-checker
fuzz-checker: $(INSTALLED) ## compare the checker's engines, brute force and Porcupine (needs Go); COUNT= small histories, of MODEL= or all, and LONG= long ones
	@mkdir -p .cache/bin
	go build -C bench/peers/porcupine -o $(CURDIR)/.cache/bin/porcupine .
	node --conditions=raft-lab:source bench/checker/fuzz.ts --small $(or $(COUNT),1000000) --model '$(MODEL)' --long $(or $(LONG),2000) --porcupine .cache/bin/porcupine

.PHONY: bench-node
bench-node: $(INSTALLED) ## measure the reference node beside etcd (Debian's etcd-server); QUICK=1 only tries it out
	node --conditions=raft-lab:source bench/node/run.ts $(if $(QUICK),--quick)

.PHONY: bench-logs
bench-logs: $(INSTALLED) ## measure how the time to check a run grows with its nodes' logs; fails above 12 times for 10 times the size
	node --conditions=raft-lab:source bench/logs.ts

.PHONY: bench-small-tests
bench-small-tests: $(INSTALLED) ## make small tests of failed runs, and play each ten times to the wrong node and to right ones; goes on where it stopped
	node --conditions=raft-lab:source bench/reproducers.ts

.PHONY: golden
golden: $(INSTALLED) ## rewrite the golden files; review every changed line before you commit
	GOLDEN=rewrite $(JEST) $$(git grep -lE 'expectGolden\(|env\.GOLDEN' -- '*.test.ts')

.PHONY: offered
offered: $(INSTALLED) ## add to the list of released names (docs/released/offered.txt) what is new; nothing leaves it
	@node --conditions=raft-lab:source docs/released/extend.ts

.PHONY: toxiproxy
toxiproxy: ## build the real Toxiproxy server (needs Go), so that its conformance tests run
	docker/offline/build-toxiproxy.sh .cache/bin

.PHONY: clean
clean: ## remove what was installed, built and stored
	rm -rf node_modules */node_modules dist */dist .cache coverage store

$(INSTALLED): package-lock.json package.json $(wildcard */package.json)
	@# No package may run an install script, and none needs to.
	@# A new checkout gets what the lock file says, or an error; in an old one, only what has changed is installed.
	npm $(if $(wildcard node_modules),install --no-save,ci) --workspaces --include-workspace-root --ignore-scripts --no-audit --no-fund --loglevel=error
	@touch $@
