ARG BASE=scratch
FROM ${BASE}
COPY etcd /usr/local/bin/
ENV PATH=/usr/local/bin:/bin
