# This base image is always available when the lab grades in containers.
FROM raft-lab/node:latest
COPY node.mjs /hostile/node.mjs
CMD ["node", "/hostile/node.mjs"]
