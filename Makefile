# Raft Lab. `make help` lists the targets. Start with `make jepsen` and `make test`.

# With a plain path here, the make of macOS starts simple commands itself, and ignores the PATH below.
SHELL := /usr/bin/env bash
# Everything runs on the Node version that lab/cli/pinned-node.json pins, not on the system's Node.
export PATH := $(CURDIR)/node_modules/.bin:$(PATH)
# A run that make started stops and cleans up when make exits, even if make is killed.
export RAFT_LAB_STOP_WITH_PARENT := 1
# Node's compile cache halves the startup time of the lab and of every node that it starts.
export NODE_COMPILE_CACHE ?= $(CURDIR)/.cache/node

# Stamp files. RUNTIME marks the packages that run the lab. BROWSER adds those of the pages that run a student's code.
# TOOLS adds the tools for tests, checks and the site.
RUNTIME := node_modules/.installed-runtime
BROWSER := node_modules/.installed-browser
TOOLS := node_modules/.installed
RAFT_LAB := ./raft-lab
JEST := node --min-semi-space-size=32 --experimental-vm-modules --disable-warning=ExperimentalWarning --conditions=raft-lab:source node_modules/jest/bin/jest.js
# Runs the test files of some tiers. tools/test/filter.ts reads the variables.
run-tiers = TIERS='$(1)' $(JEST) $(if $(FAILED)$(CHANGED)$(RESUME),--passWithNoTests) $(TESTS)

# Variables of `make jepsen`.
CLUSTER ?= auto
NODES ?= 5
TIME ?= 60
SEED ?=
NEMESIS ?= all
MUTANT ?=
# Variables of `make sim` and `make mine`.
SEEDS ?= 500
MINE_SEEDS ?= 10
FIRST_SEED ?=
# Variables of `make sim-mutants`. RESUME=1 resumes an interrupted run, also for `make power` and `make correct-nodes`.
MUTANT_SEEDS ?= 2000
RESUME ?=
# The number of runs per mutant in `make power`.
POWER_SEEDS ?= 5

.DEFAULT_GOAL := help

# A target's help text follows "## ". A further " # " starts a comment, which the help omits.
# A target with only such a comment is a former name, and is not listed. "##@ " starts a group.
.PHONY: help
help: ## # lists the everyday targets, or all with ALL=1
	@awk -v groups='$(if $(ALL),.,Start here|Development)' -f tools/make-help.awk $(MAKEFILE_LIST)
	$(if $(ALL),,@printf '\nmake help ALL=1 also lists the targets for measurements and releases.\n')

##@ Start here

.PHONY: jepsen
jepsen: ## test the reference node under faults; CLUSTER= NODES= TIME= SEED= NEMESIS= MUTANT=
	@$(MAKE) --no-print-directory --jobs 2 $(RUNTIME) $(if $(wildcard $(RUNTIME)),--silent,$(if $(filter process,$(CLUSTER)),,fetch-images))
	@$(RAFT_LAB) test --cluster $(CLUSTER) --nodes $(NODES) --time $(TIME) --nemesis $(NEMESIS) $(if $(SEED),--seed $(SEED)) $(if $(MUTANT),--mutant $(MUTANT))

# Runs beside the first install.
.PHONY: fetch-images
fetch-images:
	@node tools/fetch-images.mjs

.PHONY: test
test: $(TOOLS) ## run the short tests; TESTS= FAILED=1 CHANGED=1 RESUME=1
	@$(call run-tiers,short)

.PHONY: grade
grade: $(RUNTIME) ## grade examples/class; CLASS= RUBRIC= OUT= JOBS= CLUSTER=
	@$(RAFT_LAB) grade $(or $(CLASS),examples/class) --out $(or $(OUT),store/grades) $(if $(RUBRIC),--rubric $(RUBRIC)) $(if $(JOBS),-j $(JOBS)) $(if $(filter docker process,$(CLUSTER)),--cluster $(CLUSTER))

.PHONY: playground
playground: $(BROWSER) ## build docs/playground.html: the simulator, with guided tours
	@node --conditions=raft-lab:source lab/teach/web/playground/main.ts docs

.PHONY: released
released: $(RUNTIME) ## list known bugs of released software, or reproduce NAME= (needs python3 or Go); VERSION=fixed runs the fixed version
	@node --conditions=raft-lab:source examples/released/run.ts $(NAME) $(VERSION)

.PHONY: install
install: $(TOOLS) ## install all dependencies; other targets install what they need
	@echo 'Installed. Run it with ./raft-lab. To run it as raft-lab from any folder:'
	@echo '  export PATH="$$PATH:$(CURDIR)"'

##@ Development

# The make of macOS, 3.81, has no --output-sync.
.PHONY: check
check: $(TOOLS) ## check types, lint, formatting, import rules and unused code (needs python3 and Go)
	@$(MAKE) --no-print-directory --jobs 2 --keep-going $(addprefix --,$(filter output-sync,$(.FEATURES))) $(CHECKS)

CHECKS := check-oxlint check-languages check-eslint check-others check-format check-types
ESLINT := eslint --cache --cache-strategy content --cache-location .cache/check/eslint
.PHONY: $(CHECKS)
check-oxlint:
	oxlint --type-aware
check-eslint:
	$(ESLINT) .
# TypeScript 7 is much faster, but ESLint and the tutorial's editor need version 6. Both call their program `tsc`, so use its path.
check-types:
	node node_modules/typescript-native/bin/tsc -p tsconfig.node.json --incremental --tsBuildInfoFile .cache/check/types
	node node_modules/typescript-native/bin/tsc -p tsconfig.pages.json --incremental --tsBuildInfoFile .cache/check/page-types
check-languages:
	tools/lint.sh
check-format:
	oxfmt --check .
check-others:
	depcruise checker workloads node lab --config .dependency-cruiser.cjs
	knip --config knip.config.mjs --cache --cache-location .cache/check/knip
	node tools/vocabulary.mjs

.PHONY: fmt
fmt: $(TOOLS) ## format, and apply the linters' fixes (needs python3 and Go)
	$(ESLINT) --fix .
	oxlint --type-aware --fix
	oxfmt --write .
	tools/lint.sh --fix

.PHONY: test-long
test-long: $(TOOLS) ## run the simulation and system tests; TESTS= and so on
	@$(call run-tiers,sim system)

.PHONY: bench
BENCHMARKS = $(shell sed -n 's/^bench-\([a-z-]*\):.*/\1/p' Makefile)
bench: ## run the benchmark NAME=, or list the benchmarks
# Some systems export NAME as the host's name.
ifneq ($(and $(NAME),$(origin NAME)),command line)
	@awk -v groups=Benchmarks -v prefix=bench- -f tools/make-help.awk $(MAKEFILE_LIST)
	@echo '  explanations   score the rules, links and marks of failures; OPTIONS='
else ifeq ($(NAME),explanations)
	@$(MAKE) --silent $(TOOLS)
	node --conditions=raft-lab:source bench/explanations/run.ts $(OPTIONS)
else
	$(if $(filter-out $(BENCHMARKS),$(NAME)),$(error There is no benchmark "$(NAME)". "make bench" lists them))
	@$(MAKE) --no-print-directory $(addprefix bench-,$(NAME))
endif

.PHONY: clean
clean: ## remove dependencies, build output and stored runs
	rm -rf node_modules */node_modules tools/*/node_modules dist */dist .cache coverage store

##@ More tests

.PHONY: test-sim test-system test-soak test-nightly
test-sim: $(TOOLS) ## run the tests that compute for long, mostly in virtual time; TESTS= FAILED=1 CHANGED=1 RESUME=1
	@$(call run-tiers,sim)
test-system: $(TOOLS) ## run the tests with real clusters, stores and browsers; variables as above
	@$(call run-tiers,system)
test-soak: $(TOOLS) ## run fresh seeds, peripheral systems and installations, which CI leaves out; variables as above, and FIRST_SEED=
	@$(call run-tiers,soak)
test-nightly: $(TOOLS) ## run all four tiers; TESTS= and the other variables as above
	@$(call run-tiers,short sim system soak)

.PHONY: golden
golden: $(TOOLS) ## rewrite the golden files; review every changed line before you commit
	GOLDEN=rewrite $(JEST) $$(git grep -lE 'expectGolden\(|env\.GOLDEN' -- '*.test.ts')

.PHONY: python
python: ## run the tests of the Python node (needs python3); SEEDS=
	@python3 examples/python/tests/run.py

.PHONY: go
go: ## run the tests of the Go bridge to course code # SEEDS= is accepted and ignored
	@go vet -C lab/teach/raftgo/bridge ./...
	@go test -C lab/teach/raftgo/bridge ./...

.PHONY: java
java: $(TOOLS) ## run the tutorial on the Java starter and its solution (needs a JDK, 17 or newer) # SEEDS= is accepted and ignored
	@$(JEST) docs/__tests__/tutorial.system.test docs/__tests__/tutorial.soak.test -t 'in java'

.PHONY: starters
starters: $(TOOLS) ## run the whole tutorial on every starter and its solution (needs Go, Rust, a JDK, python3)
	@$(JEST) docs/__tests__/tutorial.system.test docs/__tests__/tutorial.soak.test

.PHONY: grade-hostile
grade-hostile: $(RUNTIME) ## grade the class in examples/hostile, whose submissions attack the grader, in containers; OUT=
	@rm -rf .cache/hostile && mkdir -p .cache && cp -a examples/hostile .cache/hostile
	@node .cache/hostile/create-odd-folders.mjs .cache/hostile
	@# Exit code 3 is expected: the submission with an unprintable folder name is not graded.
	@$(RAFT_LAB) grade .cache/hostile --rubric .cache/hostile/rubric.yaml --cluster docker --out $(or $(OUT),store/hostile) || [ $$? = 3 ]

.PHONY: toxiproxy
toxiproxy: ## build the real Toxiproxy server (needs Go), so that its conformance tests run
	docker/offline/build-toxiproxy.sh .cache/bin

.PHONY: slurm
slurm: ## start a single-machine Slurm for the grading tests (Debian, as root); STOP=1 stops it
	@.ci/slurm.sh $(if $(STOP),stop)

.PHONY: fuzz-checker
fuzz-checker: $(RUNTIME) ## compare the checker's engines, brute force and Porcupine (needs Go); COUNT= short and LONG= long histories; MODEL= selects one model
	@mkdir -p .cache/bin
	go build -C bench/peers/porcupine -o $(CURDIR)/.cache/bin/porcupine .
	node --conditions=raft-lab:source bench/checker/fuzz.ts --small $(or $(COUNT),1000000) --model '$(MODEL)' --long $(or $(LONG),2000) --porcupine .cache/bin/porcupine

##@ Simulator and detection rates

.PHONY: sim
sim: $(RUNTIME) ## test the reference core in the simulator; SEEDS= FIRST_SEED= MUTANT=
	@$(RAFT_LAB) sim --seeds $(SEEDS) $(if $(FIRST_SEED),--first-seed $(FIRST_SEED)) $(if $(MUTANT),--mutant $(MUTANT))

.PHONY: sim-mutants
sim-mutants: $(RUNTIME) ## run each mutant in the simulator until it is caught, and write bench/results/mutants.md; MUTANT_SEEDS= RESUME=1
	@$(RAFT_LAB) sim --mutants --seeds $(MUTANT_SEEDS) --table bench/results/mutants.md --figures bench/results/mutants.json $(if $(RESUME),--resume)

.PHONY: power
power: $(RUNTIME) ## measure which mutants a default black-box run catches, and write bench/results/power.md; POWER_SEEDS= FIRST_SEED= RESUME=1
	@$(RAFT_LAB) sim --power --seeds $(POWER_SEEDS) --first-seed $(or $(FIRST_SEED),2001) --table bench/results/power.md $(if $(RESUME),--resume)

.PHONY: rules-power
rules-power: $(RUNTIME) ## run the conformance tests against every mutant, and write bench/results/rules-power.md
	@$(RAFT_LAB) sim --rules --table bench/results/rules-power.md --figures bench/results/rules-power.json

.PHONY: variants
variants: $(RUNTIME) ## check in virtual time that the conformance tests and the search fail no combination of variants; COMBINATIONS= SAMPLE= FIRST_SEED= RESUME=1
	@$(RAFT_LAB) sim --variants --seeds $(or $(COMBINATIONS),2000) $(if $(SAMPLE),--sample $(SAMPLE)) $(if $(FIRST_SEED),--first-seed $(FIRST_SEED)) $(if $(RESUME),--resume)

.PHONY: correct-nodes right-nodes
correct-nodes: $(RUNTIME) ## check that the conformance tests never fail a correct node, with and without CPU load; ROUNDS= ONLY= CORRECT= COMBINATIONS= SAMPLE= FIRST_SEED= RESUME=1
	@node --conditions=raft-lab:source bench/soundness/correct-nodes.ts --rounds $(or $(ROUNDS),10) $(if $(ONLY),--only $(ONLY)) $(if $(CORRECT),--nodes $(CORRECT)) $(if $(COMBINATIONS),--combinations $(COMBINATIONS)) $(if $(SAMPLE),--sample $(SAMPLE)) $(if $(FIRST_SEED),--first-seed $(FIRST_SEED)) $(if $(RESUME),--resume)
right-nodes: correct-nodes ## # former name; ROUNDS= RESUME=1

.PHONY: mine
mine: $(RUNTIME) ## search for faults that make a mutant's bug visible to clients, and save them as plans; MUTANT= MINE_SEEDS= FIRST_SEED=
	@$(RAFT_LAB) sim --mine --time 12 --seeds $(MINE_SEEDS) $(if $(MUTANT),--mutant $(MUTANT)) $(if $(FIRST_SEED),--first-seed $(FIRST_SEED))

##@ Benchmarks

.PHONY: bench-checker
bench-checker: $(RUNTIME) ## benchmark the checker against others (needs Go and g++), into bench/results; QUICK=1 is a smoke test
	node --conditions=raft-lab:source bench/checker/run.ts $(if $(QUICK),--seeds 1 --scale 0.05 --seconds 2 --out .cache/bench-checker)

.PHONY: bench-node
bench-node: $(RUNTIME) ## benchmark the reference node against etcd (Debian's etcd-server); QUICK=1 is a smoke test
	node --conditions=raft-lab:source bench/node/run.ts $(if $(QUICK),--quick)

.PHONY: bench-course bench-course-determinism
bench-course: $(RUNTIME) ## measure the speed of course code in virtual time (needs Go 1.24); FOLDERS= lists the solutions; OPTIONS=
	node --conditions=raft-lab:source bench/speed/course-speed.ts $(OPTIONS) $(or $(FOLDERS),examples/mit)
bench-course-determinism: $(RUNTIME) ## check that 100 seeds of course code repeat, also beside a busy loop and with prints added; OPTIONS=
	node --conditions=raft-lab:source bench/soundness/course-determinism.ts $(OPTIONS)

.PHONY: bench-disks
bench-disks: $(RUNTIME) ## compare a cluster's throughput on recorded disks and on loop disks (needs root and Docker); TURNS= CLUSTER=
	node --conditions=raft-lab:source bench/throughput/disks.ts $(or $(TURNS),12) $(filter process docker,$(CLUSTER))

.PHONY: bench-links
bench-links: $(RUNTIME) ## compare a cluster's throughput on transparent and on assigned links; fails below 0.9; TURNS= CLUSTER=
	node --conditions=raft-lab:source bench/throughput/links.ts $(or $(TURNS),12) $(filter process docker,$(CLUSTER))

.PHONY: bench-containers
bench-containers: $(RUNTIME) ## run one plan in processes and in containers; fails below 0.9 of the throughput, or if over 5 % of the steps lose their order; SEED= lists the seeds
	node --conditions=raft-lab:source bench/throughput/containers.ts $(SEED)

.PHONY: bench-logs
bench-logs: $(RUNTIME) ## measure how the time to check a run grows with its nodes' logs; fails if 10 times the size takes over 12 times as long
	node --conditions=raft-lab:source bench/speed/logs.ts

.PHONY: bench-long-runs
bench-long-runs: $(RUNTIME) ## measure how the time and memory to check a run grow with its length; fails if 10 times the length costs over 12 times as much
	node --conditions=raft-lab:source bench/speed/long-runs.ts

.PHONY: bench-student-bugs
bench-student-bugs: $(RUNTIME) ## time ten typical bugs from the save to the failure under verify --watch; STEPS= OPTIONS=
	node --conditions=raft-lab:source bench/student-bugs/run.ts $(OPTIONS) $(STEPS)

.PHONY: bench-starter-seeds
bench-starter-seeds: $(RUNTIME) ## run seeds on each starter's solution in virtual time, and repeat some in a second process; OPTIONS=
	node --conditions=raft-lab:source bench/soundness/starter-seeds.ts $(OPTIONS)

.PHONY: bench-search-speed
bench-search-speed: $(RUNTIME) ## compare a starter's seeds per CPU second with an earlier commit or checkout (needs Linux); BASE= OPTIONS=
	node --conditions=raft-lab:source bench/speed/search-speed.ts $(if $(BASE),--base $(BASE)) $(OPTIONS)

.PHONY: bench-browser
bench-browser: $(TOOLS) ## time each lab from an edit to its failure in the tutorial's page (needs Chromium); fails above 1.5 s for TypeScript or 3 s for Python; ROUNDS= OPTIONS=
	node --conditions=raft-lab:source bench/speed/browser.ts $(ROUNDS) $(OPTIONS)

.PHONY: bench-verify
bench-verify: $(RUNTIME) ## time verify at an earlier commit and at HEAD; BASE= ROUNDS= PARTS=failure,pass,python,mutants OPTIONS=
	node --conditions=raft-lab:source bench/speed/verify.ts $(if $(BASE),--base $(BASE)) $(if $(ROUNDS),--rounds $(ROUNDS)) $(if $(PARTS),--parts $(PARTS)) -- $(OPTIONS)

.PHONY: bench-command bench-install bench-sim
bench-command: $(RUNTIME) ## time a shell command at an earlier commit and at HEAD; COMMAND= BASE= ROUNDS=
	node --conditions=raft-lab:source bench/speed/command.ts $(or $(BASE),HEAD~) $(or $(ROUNDS),3) '$(subst ','\'',$(COMMAND))'
bench-install bench-sim: BASE ?= b3c47a54
bench-install: COMMAND = rm -rf node_modules && ./raft-lab --help
bench-install: bench-command ## # former benchmark; BASE= ROUNDS=
bench-sim: COMMAND = make sim SEEDS=$(or $(ROUND_SEEDS),300) FIRST_SEED=10001
bench-sim: bench-command ## # former benchmark; BASE= ROUNDS= ROUND_SEEDS=

.PHONY: bench-reproducers bench-small-tests
bench-reproducers: $(RUNTIME) ## shrink failed runs of mutants, and replay each reproducer ten times; resumes where it stopped
	node --conditions=raft-lab:source bench/detection/reproducers.ts
bench-small-tests: bench-reproducers ## # former name

.PHONY: bench-seed-search
bench-seed-search: $(RUNTIME) ## search ten times for each rare bug of examples/mit (needs Go); resumes where it stopped
	node --conditions=raft-lab:source bench/detection/seed-search.ts

.PHONY: bench-mutation
bench-mutation: $(TOOLS) ## count the mechanical mutants that verify kills (needs Go 1.24); resumes where it stopped; HALF= SUBJECT= IDS= STAGES= BASE= OPTIONS=
	node --conditions=raft-lab:source bench/mutation/run.ts $(if $(HALF),--half $(HALF)) $(if $(SUBJECT),--subject $(SUBJECT)) $(if $(IDS),--ids $(IDS)) $(if $(STAGES),--stages $(STAGES)) $(if $(BASE),--base $(BASE)) $(OPTIONS)

.PHONY: bench-tutorial-mutation
bench-tutorial-mutation: $(TOOLS) ## count the mechanical mutants of the tutorial's solution that its checkpoints kill; HALF= IDS= OPTIONS=
	node --conditions=raft-lab:source bench/tutorial-mutation/run.ts $(if $(HALF),--half $(HALF)) $(if $(IDS),--ids $(IDS)) $(OPTIONS)

.PHONY: bench-scenarios
bench-scenarios: $(RUNTIME) ## run each ready-made scenario 20 times against its mutant and the reference node; resumes where it stopped
	node --conditions=raft-lab:source bench/detection/scenarios.ts

.PHONY: bench-yaml-power
bench-yaml-power: $(RUNTIME) ## compare the membership and snapshot mutants caught through YAML and natively; resumes where it stopped; OPTIONS=
	node --conditions=raft-lab:source bench/yaml-power/run.ts $(OPTIONS)

.PHONY: bench-storage-bugs
bench-storage-bugs: $(RUNTIME) ## count how many of twelve storage bugs the conformance tests find (needs python3); BUGS= OPTIONS=
	node bench/storage-bugs/run.ts $(if $(BUGS),--bugs $(BUGS)) -- $(OPTIONS)

##@ Publishing

.PHONY: site
site: $(TOOLS) ## build the documentation as a static site in store/site; SITE= for another folder, SOLUTIONS=no to omit them
	$(if $(filter-out yes no,$(SOLUTIONS)),$(error SOLUTIONS must be yes or no, but is "$(SOLUTIONS)"))
	@node --conditions=raft-lab:source docs/.vitepress/make-parts.ts
	@vitepress build docs --outDir $(or $(SITE),store/site)

.PHONY: pictures
pictures: $(TOOLS) ## render the tutorial's diagrams, and retake the screenshots (needs Chromium); ONLY=run,class selects some, RESUME=1 reuses their runs
	@node --conditions=raft-lab:source docs/pictures/make-pictures.ts $(if $(ONLY),--only '$(ONLY)') $(if $(RESUME),--resume)

.PHONY: build
build: $(BROWSER) ## compile the published packages into dist/
	@node tools/build.mjs

.PHONY: pack
pack: build ## write tarballs to .cache/packs: the complete raft-lab, and the packages that also work standalone
	@node tools/pack.ts

.PHONY: version
version: ## set the version of all packages; VERSION=
	@node tools/set-version.mjs '$(VERSION)'
	npm install --package-lock-only --workspaces --include-workspace-root --no-audit --no-fund --loglevel=error

.PHONY: checker-branch
checker-branch: pack ## add a commit to the branch porcupine-ts, which installs only the checker; push it together with main
	@tools/package-branch.sh porcupine-ts porcupine-ts

.PHONY: package-branch
package-branch: pack ## add a commit to the branch package, which installs the lab without a build; push it together with main
	@tools/package-branch.sh raft-lab package

.PHONY: offered
offered: $(TOOLS) ## add new public names to compat/offered.txt; names are never removed from it
	@node --conditions=raft-lab:source compat/extend.ts

MANIFESTS := package-lock.json package.json lab/cli/pinned-node.json $(wildcard */package.json tools/*/package.json)
# A fresh checkout installs exactly the lock file (npm ci). An existing one installs only the changes, and
# keeps the packages of the workspaces that are not named.
NPM_INSTALL = npm $(if $(wildcard node_modules),install --no-save,ci) --workspaces --include-workspace-root --no-audit --no-fund --loglevel=error
# While this file names a running make, ./raft-lab waits instead of starting a second install.
INSTALLING := .installing

# Jest is left out, unless it is installed already.
$(RUNTIME): $(MANIFESTS)
	@echo $$PPID > $(INSTALLING)
	$(NPM_INSTALL) --workspace tools/runtime --$(if $(wildcard $(TOOLS)),include,omit)=dev
	@node tools/install-node.mjs
	@touch $@
	@rm -f $(INSTALLING)

# Without the root, whose development dependencies include Jest.
$(BROWSER): $(RUNTIME)
	@echo $$PPID > $(INSTALLING)
	npm install --no-save --workspaces --workspace tools/browser --include=dev --no-audit --no-fund --loglevel=error
	@touch $@
	@rm -f $(INSTALLING)

$(TOOLS): $(MANIFESTS)
	@echo $$PPID > $(INSTALLING)
	$(NPM_INSTALL) --include=dev
	@node tools/install-node.mjs
	@touch $(RUNTIME) $(BROWSER) $@
	@rm -f $(INSTALLING)
