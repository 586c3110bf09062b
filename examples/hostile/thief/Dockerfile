FROM raft-lab/node:latest
