# The reference node and its mutants, in one file each. The lab makes these and sends nothing else as the build context
# (lab/cluster/docker/images/lab-images.ts), so there is nothing to install here, and a base without a shell or npm will do.
ARG BASE=node:24-bookworm-slim
FROM ${BASE}
WORKDIR /app
COPY --chown=1000:1000 .cache/reference-node ./node
USER 1000:1000
ENV NODE_ENV=production NODE_COMPILE_CACHE=/app/node/.compile-cache
# Loads the program once, which ends for want of its settings: from then on a node starts, and starts again after each kill, with its code compiled.
RUN ["node", "--eval", "process.on('exit', () => (process.exitCode = 0)); require('/app/node/main.cjs')"]
ENTRYPOINT []
CMD ["node", "node/main.cjs"]
