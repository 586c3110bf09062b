# Raft Lab. `make help` lists the targets. Start with `make jepsen` and `make test`.

# With a plain path here, the make of macOS starts simple commands itself, and ignores the PATH below.
SHELL := /usr/bin/env bash
# Everything runs on the Node that tools/install-node.mjs has linked.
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
# Node stops ignoring SIGHUP. So if make runs under nohup, a long command gets this prefix.
NOHUP := $(shell { sh -c 'kill -HUP $$$$'; } 2>/dev/null && echo node tools/nohup.cjs)
RUN_TS := $(NOHUP) node --conditions=raft-lab:source
JEST := node --min-semi-space-size=32 --experimental-vm-modules --disable-warning=ExperimentalWarning --conditions=raft-lab:source node_modules/jest/bin/jest.js
# Runs the test files of some tiers. tools/test/filter.ts reads the variables.
run-tiers = TIERS='$(1)' RAFT_LAB_ALL_ROWS='$(ALL)' $(JEST) $(if $(FAILED)$(CHANGED)$(RESUME),--passWithNoTests) $(TESTS)

# Variables of `make jepsen`.
CLUSTER ?= auto
NODES ?= 5
TIME ?= 60
SEED ?=
NEMESIS ?= all
MUTANT ?=

.DEFAULT_GOAL := help

# A target's help text follows "## ". A further " # " starts a comment, which the help omits.
# A target with only such a comment is not listed. "##@ " starts a group.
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
	@$(NOHUP) node tools/fetch-images.mjs

.PHONY: test
test: $(TOOLS) ## run the short tests; TESTS= FAILED=1 CHANGED=1 RESUME=1
	@$(call run-tiers,short)

.PHONY: grade
grade: $(RUNTIME) ## grade examples/class; CLASS= RUBRIC= OUT= JOBS= CLUSTER=
	@$(RAFT_LAB) grade $(or $(CLASS),examples/class) --out $(or $(OUT),store/grades) $(if $(RUBRIC),--rubric $(RUBRIC)) $(if $(JOBS),-j $(JOBS)) $(if $(filter docker process,$(CLUSTER)),--cluster $(CLUSTER))

.PHONY: playground
playground: $(BROWSER) ## build docs/playground.html: the simulator, with guided tours
	@$(RUN_TS) lab/teach/web/playground/main.ts docs

.PHONY: released
released: $(RUNTIME) ## list known bugs of released software, or reproduce NAME= (needs python3 or Go); VERSION=fixed runs the fixed version
	@$(RUN_TS) examples/released/run.ts $(NAME) $(VERSION)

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

.PHONY: fmt
fmt: $(TOOLS) ## format, and apply the linters' fixes (needs python3 and Go)
	$(ESLINT) --fix .
	oxlint --type-aware --fix
	oxfmt --write .
	tools/lint.sh --fix

.PHONY: test-long
test-long: $(TOOLS) ## run the simulation and system tests; ALL=1 runs every row, and fresh seeds; TESTS= and so on
	@$(call run-tiers,sim system)

.PHONY: bench
BENCHMARKS = $(shell sed -n 's/^bench-\([a-z-]*\):.*/\1/p' bench/targets.mk)
bench: ## run the benchmark NAME=, or list the benchmarks
# Some systems export NAME as the host's name.
ifneq ($(and $(NAME),$(origin NAME)),command line)
	@awk -v groups=Benchmarks -v prefix=bench- -f tools/make-help.awk bench/targets.mk
else
	$(if $(filter-out $(BENCHMARKS),$(NAME)),$(error There is no benchmark "$(NAME)". "make bench" lists them))
	@$(MAKE) --no-print-directory $(addprefix bench-,$(NAME))
endif

include bench/targets.mk

.PHONY: clean
clean: ## remove dependencies, build output and stored runs; grades and your own files in store/ stay
	@# A broken Node must not prevent the removal that repairs it.
	-$(RUN_TS) tools/clean-store.ts
	rm -rf {.,checker,node,workloads,tools,tools/*}/node_modules {.,checker,node,workloads}/dist .cache coverage

##@ More tests

.PHONY: test-sim test-system
test-sim: $(TOOLS) ## run the tests that compute for long, mostly in virtual time; TESTS= FAILED=1 CHANGED=1 RESUME=1
	@$(call run-tiers,sim)
test-system: $(TOOLS) ## run the tests with real clusters, stores and browsers; variables as above
	@$(call run-tiers,system)

.PHONY: golden
golden: $(TOOLS) ## rewrite the golden files; review every changed line before you commit
	GOLDEN=rewrite $(JEST) $$(git grep -lE 'expect(Golden|Wording)\(|env\.GOLDEN' -- '*.test.ts')

.PHONY: python
python: ## run the tests of the Python node (needs python3); SEEDS=
	@python3 examples/python/tests/run.py

.PHONY: go
go: ## run the tests of the Go bridge to course code
	@go vet -C lab/teach/raftgo/bridge ./...
	@go test -C lab/teach/raftgo/bridge ./...

.PHONY: java
java: $(TOOLS) ## run the tutorial on the Java starter and its solution (needs a JDK, 25 or newer)
	@RAFT_LAB_ALL_ROWS=1 $(JEST) docs/__tests__/tutorial.system.test -t 'in java'

.PHONY: starters
starters: $(TOOLS) ## run the whole tutorial on every starter and its solution (needs Go, Rust, a JDK, python3)
	@RAFT_LAB_ALL_ROWS=1 $(JEST) docs/__tests__/tutorial.system.test

.PHONY: grade-hostile
grade-hostile: $(RUNTIME) ## grade the class in examples/hostile, whose submissions attack the grader; OUT= CLUSTER=
	@rm -rf .cache/hostile && mkdir -p .cache && cp -a examples/hostile .cache/hostile
	@node .cache/hostile/create-odd-folders.mjs .cache/hostile
	@# Exit code 3 is expected: the submission with an unprintable folder name is not graded.
	@$(RAFT_LAB) grade .cache/hostile --rubric .cache/hostile/rubric.yaml $(if $(filter docker,$(CLUSTER)),--cluster docker) --out $(or $(OUT),store/hostile) || [ $$? = 3 ]

.PHONY: toxiproxy
toxiproxy: ## build the real Toxiproxy server (needs Go), so that its conformance tests run
	docker/offline/build-toxiproxy.sh .cache/bin

.PHONY: slurm
slurm: ## start a single-machine Slurm for the grading tests (Debian, as root); STOP=1 stops it
	@.ci/slurm.sh $(if $(STOP),stop)

##@ Publishing

.PHONY: site
site: $(TOOLS) ## build the documentation as a static site in store/site; SITE= for another folder, SOLUTIONS=no to omit them
	$(if $(filter-out yes no,$(SOLUTIONS)),$(error SOLUTIONS must be yes or no, but is "$(SOLUTIONS)"))
	@$(RUN_TS) docs/.vitepress/make-parts.ts
	@vitepress build docs --outDir $(or $(SITE),store/site)

.PHONY: pictures
pictures: $(TOOLS) ## render the tutorial's diagrams, and retake the screenshots (needs Chromium); ONLY=run,class selects some, RESUME=1 reuses their runs
	@$(RUN_TS) docs/pictures/make-pictures.ts $(if $(ONLY),--only '$(ONLY)') $(if $(RESUME),--resume)

.PHONY: build
build: $(BROWSER) ## compile the published packages into dist/
	@node tools/build.mjs

.PHONY: pack
pack: build ## write tarballs to .cache/packs: the complete raft-lab, and the packages that also work standalone
	@node tools/pack.ts

.PHONY: version
version: ## set the version of all packages; VERSION=
	@node tools/set-version.mjs '$(VERSION)'
	npm install --package-lock-only --workspaces --include-workspace-root $(NPM_FLAGS)

.PHONY: checker-branch
checker-branch: pack ## add a commit to the branch porcupine-ts, which installs only the checker; push it together with main
	@tools/package-branch.sh porcupine-ts porcupine-ts

.PHONY: package-branch
package-branch: pack ## add a commit to the branch package, which installs the lab without a build; push it together with main
	@tools/package-branch.sh raft-lab package

# A stamp contains this checksum, and is out of date if it has another one.
INSTALL_ID := $(shell tools/install-id.sh)
.PHONY: $(shell grep -sLxF '$(INSTALL_ID)' $(RUNTIME) $(BROWSER) $(TOOLS))
# `npm pack` calls make, and passes its own flags on in the environment. Its --dry-run must not reach an install.
NPM_FLAGS := --ignore-scripts --no-dry-run --no-audit --no-fund --loglevel=error
# A fresh checkout installs exactly the lock file (npm ci). An existing one installs only the changes, and
# keeps the packages of the workspaces that are not named.
NPM_INSTALL = $(NOHUP) npm $(if $(wildcard node_modules),install --no-save,ci) --workspaces --include-workspace-root $(NPM_FLAGS)
# While this file names a running make, ./raft-lab waits instead of starting a second install.
INSTALLING := .installing

# An install that ends early leaves no stamp. Without the link, it runs on the system's Node.
BEGIN_INSTALL = echo $$PPID > $(INSTALLING) && rm -f $@ node_modules/.bin/node
end-install = for stamp in $(1); do rm -f $$stamp && echo '$(INSTALL_ID)' > $$stamp || exit; done; rm -f $(INSTALLING)

# Jest is left out, unless it is installed already.
$(RUNTIME):
	@$(BEGIN_INSTALL)
	$(NPM_INSTALL) --workspace tools/runtime --$(if $(wildcard $(TOOLS)),include,omit)=dev
	@$(NOHUP) node tools/install-node.mjs
	@$(call end-install,$@)

# Without the root, whose development dependencies include Jest.
$(BROWSER): | $(RUNTIME)
	@echo $$PPID > $(INSTALLING)
	$(NOHUP) npm install --no-save --workspaces --workspace tools/browser --include=dev $(NPM_FLAGS)
	@$(call end-install,$@)

$(TOOLS):
	@$(BEGIN_INSTALL)
	$(NPM_INSTALL) --include=dev
	@$(NOHUP) node tools/install-node.mjs
	@$(call end-install,$(RUNTIME) $(BROWSER) $@)
