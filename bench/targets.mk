# The targets that measure the lab. The Makefile includes this file, so run them from the repository's root.

# Passes the variables that are set to a script.
seeds = $(if $(1),--seeds $(1)) $(if $(FIRST_SEED),--first-seed $(FIRST_SEED))
resume = $(if $(RESUME),--resume)

##@ Detection rates and false positives

.PHONY: sim
sim: $(RUNTIME) ## run seeds on the reference node in the simulator, and check its internal state; SEEDS= FIRST_SEED= MUTANT=
	@$(RUN_TS) bench/mutants/simulate.ts $(call seeds,$(SEEDS)) $(if $(MUTANT),--mutant $(MUTANT))

.PHONY: sim-mutants
sim-mutants: $(RUNTIME) ## run each mutant in the simulator until it is caught, and write bench/results/mutants.md; MUTANT_SEEDS= RESUME=1
	@$(RUN_TS) bench/mutants/first-seeds.ts $(if $(MUTANT_SEEDS),--seeds $(MUTANT_SEEDS)) $(resume)

.PHONY: power
power: $(RUNTIME) ## measure which mutants a default black-box run catches, and write bench/results/power.md; POWER_SEEDS= FIRST_SEED= RESUME=1
	@$(RUN_TS) bench/mutants/power.ts $(call seeds,$(POWER_SEEDS)) $(resume)

.PHONY: rules-power
rules-power: $(RUNTIME) ## run the conformance tests against every mutant, and write bench/results/rules-power.md
	@$(RUN_TS) bench/mutants/conformance.ts

.PHONY: variants
variants: $(RUNTIME) ## check in virtual time that the conformance tests and the search fail no combination of variants; COMBINATIONS= SAMPLE= ONLY= VARIANT= FIRST_SEED= RESUME=1
	@$(RUN_TS) bench/variants/run.ts $(call seeds,$(COMBINATIONS)) $(if $(SAMPLE),--sample $(SAMPLE)) $(if $(ONLY),--only $(ONLY)) $(if $(VARIANT),--variant $(VARIANT)) $(resume)

.PHONY: correct-nodes
correct-nodes: $(RUNTIME) ## check that the conformance tests never fail a correct node, with and without CPU load; ROUNDS= ONLY= CORRECT= COMBINATIONS= SAMPLE= FIRST_SEED= RESUME=1
	@$(RUN_TS) bench/soundness/correct-nodes.ts --rounds $(or $(ROUNDS),10) $(if $(ONLY),--only $(ONLY)) $(if $(CORRECT),--nodes $(CORRECT)) $(if $(COMBINATIONS),--combinations $(COMBINATIONS)) $(if $(SAMPLE),--sample $(SAMPLE)) $(if $(FIRST_SEED),--first-seed $(FIRST_SEED)) $(if $(RESUME),--resume)

.PHONY: fuzz-checker
fuzz-checker: $(RUNTIME) ## compare the checker's engines, brute force and Porcupine (needs Go); COUNT= short and LONG= long histories; MODEL= selects one model
	@mkdir -p .cache/bin
	go build -C bench/peers/porcupine -o $(CURDIR)/.cache/bin/porcupine .
	$(RUN_TS) bench/checker/fuzz.ts --small $(or $(COUNT),1000000) --model '$(MODEL)' --long $(or $(LONG),2000) --porcupine .cache/bin/porcupine

##@ Benchmarks

.PHONY: bench-checker
bench-checker: $(RUNTIME) ## benchmark the checker against others (needs Go), into bench/results; QUICK=1 is a smoke test
	$(RUN_TS) bench/checker/run.ts $(if $(QUICK),--seeds 1 --scale 0.05 --seconds 2 --out .cache/bench-checker)

.PHONY: bench-node
bench-node: $(RUNTIME) ## benchmark the reference node against etcd (Debian's etcd-server); QUICK=1 is a smoke test
	$(RUN_TS) bench/node/run.ts $(if $(QUICK),--quick)

.PHONY: bench-course bench-course-determinism
bench-course: $(RUNTIME) ## measure the speed of course code in virtual time (needs Go); FOLDERS= lists the solutions; OPTIONS=
	$(RUN_TS) bench/speed/course-speed.ts $(OPTIONS) $(or $(FOLDERS),examples/mit)
bench-course-determinism: $(RUNTIME) ## check that 100 seeds of course code repeat, also beside a busy loop and with prints added; OPTIONS=
	$(RUN_TS) bench/soundness/course-determinism.ts $(OPTIONS)

.PHONY: bench-starter-seeds
bench-starter-seeds: $(RUNTIME) ## run seeds on each starter's solution in virtual time, and repeat some in a second process; OPTIONS=
	$(RUN_TS) bench/soundness/starter-seeds.ts $(OPTIONS)

.PHONY: bench-browser
bench-browser: $(TOOLS) ## time each lab from an edit to its failure in the tutorial's page (needs Chromium); fails above 1.5 s for TypeScript or 3 s for Python; ROUNDS= OPTIONS=
	$(RUN_TS) bench/speed/browser.ts $(ROUNDS) $(OPTIONS)

.PHONY: bench-autograder
bench-autograder: $(RUNTIME) ## time the set-up of an autograder in a minimal Debian, and check two grades (needs root and debootstrap); LAB=
	$(RUN_TS) bench/speed/autograder.ts $(LAB)

.PHONY: bench-command
bench-command: $(RUNTIME) ## time a shell command at an earlier commit and at HEAD; COMMAND= BASE= ROUNDS=
	$(RUN_TS) bench/speed/command.ts $(or $(BASE),HEAD~) $(or $(ROUNDS),3) '$(subst ','\'',$(COMMAND))'

.PHONY: bench-seed-search
bench-seed-search: $(RUNTIME) ## search ten times for each rare bug of examples/mit (needs Go); resumes where it stopped
	$(RUN_TS) bench/detection/seed-search.ts

.PHONY: bench-mutation
bench-mutation: $(TOOLS) ## count the mechanical mutants that verify kills (needs Go); resumes where it stopped; HALF= SUBJECT= IDS= STAGES= BASE= OPTIONS=
	$(RUN_TS) bench/mutation/run.ts $(if $(HALF),--half $(HALF)) $(if $(SUBJECT),--subject $(SUBJECT)) $(if $(IDS),--ids $(IDS)) $(if $(STAGES),--stages $(STAGES)) $(if $(BASE),--base $(BASE)) $(OPTIONS)

.PHONY: bench-yaml-power
bench-yaml-power: $(RUNTIME) ## compare the membership and snapshot mutants caught through YAML and natively; resumes where it stopped; OPTIONS=
	$(RUN_TS) bench/yaml-power/run.ts $(OPTIONS)

.PHONY: bench-explanations
bench-explanations: $(TOOLS) ## score the rules, links and marks of failures; OPTIONS=
	$(RUN_TS) bench/explanations/run.ts $(OPTIONS)

.PHONY: bench-stores
bench-stores: $(RUNTIME) ## run a default verify on released stores, and print its verdict, work, time and memory; STORES= OPTIONS= CACHE= OUT= LAB= INSTALL_ONLY=1
	$(RUN_TS) bench/stores/run.ts $(if $(STORES),--stores $(STORES)) $(if $(CACHE),--cache $(CACHE)) $(if $(OUT),--out $(OUT)) $(if $(LAB),--lab $(LAB)) $(if $(INSTALL_ONLY),--install-only) -- $(OPTIONS)

.PHONY: bench-own-messages
bench-own-messages: $(RUNTIME) ## run a default verify on 40 mistakes in nodes with their own messages (needs Go, Python, Java and Rust); resumes where it stopped; OPTIONS=
	$(RUN_TS) bench/own-messages/run.ts $(OPTIONS)
