# The pages that earlier releases had in docs/. The site redirects each of them, and keeps the anchor.
#   to         the page that replaces it
#   moved      the sections that now have another anchor or page
#   printedBy  COMMIT:FILE of a release that puts this path into a message, a report, a starter or a handout.
#              Only such a page keeps a stub in the repository and the package, which `make golden` writes.
#   anchors    the anchors that such output uses, and that the stub therefore has
adapter-check.md:
  to: reference/yaml-adapter.md
adapter.md:
  to: reference/adapter.md
  printedBy: 7a3bd828:lab/stages/run-cases.ts
adr/0008-the-package-contains-its-libraries.md:
  to: adr/0008-a-conventional-npm-package.md
browser.md:
  to: learn/browser.md
ci.md:
  to: test/ci.md
client-program.md:
  to: test/client-program.md
  printedBy: 7a3bd828:lab/stages/adapter-additions.ts
compose.md:
  to: test/compose.md
  printedBy: 7a3bd828:lab/hosts/docker/services/stray-writes.ts
contract.md:
  to: reference/contract.md
  moved:
    what-else-a-run-asks-for: reference/contract.md#the-cluster-as-a-whole
    what-is-held-against-it: reference/contract.md#promises
    what-the-lab-believes: reference/contract.md#outcomes
  printedBy: 7a3bd828:lab/conformance/api/run-check.ts
  anchors:
    - asking-a-node-that-does-not-lead
    - calls-between-nodes
    - calls-that-change-the-cluster
    - compare-and-set
    - connections
    - ends
    - errors
    - exactly-once
    - keys
    - leadership-transfer
    - membership
    - outcomes
    - promises
    - readiness
    - reading
    - registers
    - snapshots
    - status
    - the-cluster-as-a-whole
    - trace
    - values
    - what-else-a-run-asks-for
    - what-is-held-against-it
    - what-the-lab-believes
course/1-election.md:
  to: learn/1-election.md
  printedBy: 7a3bd828:lab/tutorial/steps.yaml
  anchors:
    - step-11-elect-a-leader
    - step-12-vote-once-per-term
    - step-13-reject-old-terms
    - step-14-ignore-late-responses
course/2-replication.md:
  to: learn/2-replication.md
  printedBy: 7a3bd828:lab/tutorial/steps.yaml
  anchors:
    - step-21-commit-a-write
    - step-22-store-entries-on-the-followers
    - step-23-repair-a-follower
    - step-24-elect-only-complete-logs
    - step-25-commit-inherited-entries
    - step-26-report-unknown-outcomes
course/3-persistence.md:
  to: learn/3-persistence.md
  printedBy: 7a3bd828:lab/tutorial/steps.yaml
  anchors:
    - step-31-survive-a-restart
    - step-32-survive-a-power-cut
    - step-33-remember-your-vote
    - step-34-recover-an-overwritten-log
course/4-reads.md:
  to: learn/4-reads.md
  printedBy: 7a3bd828:lab/tutorial/steps.yaml
  anchors:
    - step-41-read-only-at-the-leader
    - step-42-step-down-without-a-quorum
    - step-43-confirm-your-leadership
    - step-44-ignore-old-confirmations
course/5-retries-and-snapshots.md:
  to: learn/5-retries-and-snapshots.md
  printedBy: 7a3bd828:lab/tutorial/steps.yaml
  anchors:
    - step-51-apply-each-request-once
    - step-52-compact-the-log
    - step-53-send-a-snapshot
    - step-54-install-a-snapshot
    - step-55-handle-late-snapshots
course/6-membership.md:
  to: learn/6-membership.md
  printedBy: 7a3bd828:lab/tutorial/steps.yaml
  anchors:
    - step-61-read-the-configuration-from-the-log
    - step-62-change-one-server-at-a-time
    - step-63-let-a-new-server-catch-up
    - step-64-remove-a-server
    - step-65-use-joint-consensus
course/README.md:
  to: learn/README.md
course/instructor.md:
  to: teach/hand-out.md
course/mit.md:
  to: test/course-code.md
  printedBy: 7a3bd828:lab/conformance/harness/outcome.ts
course/simulation.md:
  to: reference/course-simulation.md
crash-points.md:
  to: reference/crash-points.md
  printedBy: 29c089b1:lab/conformance/crash/record-run.ts
  anchors:
    - limits
damage.md:
  to: reference/damage.md
  printedBy: 7a3bd828:lab/stages/random-runs.ts
engineers.md:
  to: test/README.md
  moved:
    fix-a-failure: test/failures.md
    in-ci: test/ci.md
    github-actions: test/ci.md#github-actions
    gitlab-and-jenkins: test/ci.md#gitlab
evidence.md:
  to: evidence/README.md
  moved:
    survivors: evidence/limits.md#mutants-that-survived
    the-tutorials-page: evidence/README.md#other-measurements
    file-damage-and-maintenance: reference/damage.md#file-damage-and-maintenance
expected-failures.md:
  to: reference/expected-failures.md
found.md:
  to: evidence/bugs.md
grading-machines.md:
  to: teach/large-classes.md
grading-reference.md:
  to: reference/grading.md
grading.md:
  to: reference/grading.md
  moved:
    untrusted-code: teach/large-classes.md#untrusted-code
    gradescope-prairielearn-and-autolab: teach/platforms.md
    several-machines: teach/large-classes.md#several-machines
    shares: teach/large-classes.md#shares
    a-queue: teach/large-classes.md#a-queue
    slurm: teach/large-classes.md#slurm
  printedBy: 7a3bd828:lab/prepare/read-manifest.ts
hashicorp-raft.md:
  to: ../examples/released/hashicorp-raft/README.md
history.md:
  to: reference/history.md
instructors.md:
  to: teach/README.md
  moved:
    1-try-it: teach/README.md#1-make-a-class-of-three
    2-choose-the-assignment: teach/hand-out.md
    3-check-the-download: teach/README.md#4-grade-your-own-class
    4-grade: teach/README.md#4-grade-your-own-class
    5-hand-out-the-results: teach/README.md#3-read-the-results
    6-review-and-override: teach/disputes.md
    handing-out-a-starter: teach/hand-out.md#a-starter
    a-gradescope-autograder: teach/platforms.md#gradescope
    large-classes: teach/large-classes.md
    setting-up-offline: teach/hand-out.md#setting-up-offline
jest.md:
  to: test/jest.md
  moved:
    ready-made-scenarios: reference/testkit.md#ready-made-scenarios
    a-cluster: reference/testkit.md#a-cluster
    operations: reference/testkit.md#operations
    faults: reference/testkit.md#faults
    observing-and-waiting: reference/testkit.md#observing-and-waiting
    a-history: reference/testkit.md#a-history
    every-stage-of-verify: reference/testkit.md#every-stage-of-verify
    expectations: reference/testkit.md#expectations
    when-a-test-fails: reference/testkit.md#when-a-test-fails
    invalid-arguments: reference/testkit.md#invalid-arguments
    fake-timers: reference/testkit.md#fake-timers
links.md:
  to: reference/systems.md
membership.md:
  to: reference/membership.md
mutants.md:
  to: ../bench/results/mutants.md
mutation.md:
  to: ../bench/mutation/README.md
plan.md:
  to: reference/plan.md
  printedBy: 7a3bd828:lab/formats/plan/read-plan.ts
playground.md:
  to: learn/playground.md
power.md:
  to: ../bench/results/power.md
  printedBy: 6ee7f8c3:lab/check/notes/power-estimate.ts
raft.md:
  to: learn/reference-node.md
  printedBy: 7a3bd828:lab/check/rules/membership.ts
reports.md:
  to: reference/results.md
reproducers.md:
  to: reference/reproducers.md
results-reference.md:
  to: reference/results.md
results.md:
  to: reference/results.md
rpc.md:
  to: reference/rpc.md
  printedBy: 7a3bd828:lab/stages/run-cases.ts
rules-power.md:
  to: ../bench/results/rules-power.md
rules.md:
  to: reference/conformance.md
scenarios.md:
  to: reference/scenario-files.md
serve.md:
  to: reference/results.md
simulation-protocol.md:
  to: reference/simulation-protocol.md
  moved:
    source-lines: reference/simulation-protocol.md#tracing
  printedBy: 7a3bd828:lab/stages/verify.ts
small-test-examples.md:
  to: reference/reproducers.md
small-test-file.md:
  to: reference/reproducers.md
small-tests.md:
  to: reference/reproducers.md
stores.md:
  to: reference/yaml-adapter.md
  printedBy: 7a3bd828:lab/stages/adapter-check/setup-error.ts
  anchors:
    - the-adapter-check
students.md:
  to: learn/README.md
  moved:
    test-your-courses-raft: test/course-code.md
    read-the-result: learn/stuck.md#read-the-result
  printedBy: 29c089b1:examples/starters/python/README.md
  anchors:
    - write-a-raft-in-six-labs
systems.md:
  to: reference/systems.md
  printedBy: 7a3bd828:lab/hosts/choose-cluster.ts
trace.md:
  to: reference/trace.md
  printedBy: 7a3bd828:lab/check/notes/late-lines.ts
trouble.md:
  to: reference/troubleshooting.md
variables.md:
  to: reference/variables.md
variants.md:
  to: evidence/variants.md
verify.md:
  to: reference/verify.md
workloads.md:
  to: reference/workloads.md
zh/browser.md:
  to: zh/learn/browser.md
zh/course/1-election.md:
  to: zh/learn/1-election.md
zh/course/2-replication.md:
  to: zh/learn/2-replication.md
zh/course/3-persistence.md:
  to: zh/learn/3-persistence.md
zh/course/4-reads.md:
  to: zh/learn/4-reads.md
zh/course/5-retries-and-snapshots.md:
  to: zh/learn/5-retries-and-snapshots.md
zh/course/6-membership.md:
  to: zh/learn/6-membership.md
zh/course/README.md:
  to: zh/learn/README.md
zh/course/instructor.md:
  to: zh/teach/README.md
zh/course/mit.md:
  to: zh/test/course-code.md
zh/course/simulation.md:
  to: zh/reference/course-simulation.md
zh/instructors.md:
  to: zh/teach/README.md
  moved:
    1-试用: zh/teach/README.md#1-创建一个三人班级
    2-选择作业: zh/teach/hand-out.md
    3-检查下载的文件: zh/teach/README.md#4-给自己的班级评分
    4-评分: zh/teach/README.md#4-给自己的班级评分
    5-发放结果: zh/teach/README.md#3-查看结果
    6-复核与改分: zh/teach/disputes.md
    发放起始项目: zh/teach/hand-out.md#起始项目
    gradescope-自动评分器: zh/teach/platforms.md#gradescope
    大班级: zh/teach/large-classes.md
    没有互联网时的准备: zh/teach/hand-out.md#没有互联网时的准备
zh/students.md:
  to: zh/learn/README.md
  moved:
    测试课程里的-raft: zh/test/course-code.md
    读懂结果: zh/learn/stuck.md#读懂结果
