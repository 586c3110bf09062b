ARG BASE
FROM ${BASE}
USER root
COPY dialling-node.mjs /
