# A user's image without a shell or any other tool.
ARG BASE=node:26-bookworm-slim
FROM ${BASE}
RUN ["node", "-e", "for (const name of ['sh', 'bash', 'dash', 'busybox']) fs.rmSync('/bin/' + name, { force: true })"]
COPY lab/hosts/docker/testdata/untidy-node.mjs /node.mjs
USER 12345:12345
ENTRYPOINT ["node"]
CMD ["/node.mjs"]
