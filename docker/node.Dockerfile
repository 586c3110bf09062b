# The reference node and its mutants, as one bundle each. The bundles are the whole build context
# (lab/hosts/docker/images/lab-images.ts), so nothing is installed and the base needs no shell or npm.
ARG BASE=node:26-bookworm-slim
FROM ${BASE}
WORKDIR /app
COPY --chown=1000:1000 .cache/reference-node ./node
USER 1000:1000
ENV NODE_ENV=production NODE_COMPILE_CACHE=/app/node/.compile-cache
# Under the container's memory limit, V8 would choose 1 MiB, and collect garbage all the time.
ENV NODE_OPTIONS=--max-semi-space-size=16
# Fills Node's compile cache, which speeds up every start and restart. The node exits at once here, because
# its environment variables are not set.
RUN ["node", "--eval", "process.on('exit', () => (process.exitCode = 0)); require('/app/node/main.cjs')"]
ENTRYPOINT []
CMD ["node", "node/main.cjs"]
