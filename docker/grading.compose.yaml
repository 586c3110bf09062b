# Grades a class on one machine with Redis, a grader and any number of workers. See docs/teach/large-classes.md.
#
#   export RAFT_LAB_REDIS_PASSWORD=$(openssl rand -hex 16) CLASS=/path/to/submissions GRADES=/path/to/grades
#   mkdir -p "$GRADES"  # only its owner can read the grades, and Docker would create it as root
#   docker compose --file docker/grading.compose.yaml up --scale worker=4 --exit-code-from grader
name: raft-lab-grading

x-lab: &lab # The image must contain whatever the submissions need besides Node, such as Python or a compiler.
  image: ${RAFT_LAB_GRADING_IMAGE:-node:26-bookworm}
  environment:
    RAFT_LAB_REDIS_PASSWORD: ${RAFT_LAB_REDIS_PASSWORD:?set a password for Redis}
  depends_on: [redis]
  # Runs an init process, so that a node's processes exit with their container.
  init: true

x-checkout: &checkout ..:/raft-lab:ro
# The services run the image's Node, because the Node of a macOS checkout does not run in a Linux container.

services:
  redis:
    image: ${RAFT_LAB_REDIS_IMAGE:-redis:7}
    environment:
      RAFT_LAB_REDIS_PASSWORD: ${RAFT_LAB_REDIS_PASSWORD}
    # The password is passed through a pipe, because any user of the machine can read command lines.
    command:
      - sh
      - -c
      - printf 'save ""\nmaxmemory-policy noeviction\nrequirepass %s\n' "$$RAFT_LAB_REDIS_PASSWORD" | exec redis-server -

  grader:
    <<: *lab
    command:
      [
        node,
        '--conditions=raft-lab:source',
        /raft-lab/lab/cli/main.ts,
        grade,
        /class,
        --out,
        /grades,
        --queue,
        'redis://redis:6379',
      ]
    volumes:
      - *checkout
      - ${CLASS:?set the folder of submissions}:/class:ro
      - ${GRADES:?set a folder for the grades}:/grades

  # Submissions run here as processes, each under its own user ID. They can read neither the class folder nor
  # the grades. A container allows no sandbox unless it is privileged, so they can reach its network.
  worker:
    <<: *lab
    command:
      [
        node,
        '--conditions=raft-lab:source',
        /raft-lab/lab/cli/main.ts,
        grade,
        --worker,
        --no-sandbox,
        --queue,
        'redis://redis:6379',
      ]
    volumes: [*checkout]
