# The node for the cluster tests. It runs under an arbitrary user ID, as a student's image may.
ARG BASE=node:26-bookworm-slim
FROM ${BASE}
COPY lab/hosts/testdata/echo-node.mjs /echo-node.mjs
USER 12345:12345
ENTRYPOINT []
CMD ["node", "/echo-node.mjs"]
