# The built-in proxy, for machines that can neither pull nor build Toxiproxy. It accepts Toxiproxy's arguments
# -host=ADDRESS -port=PORT.
ARG BASE=node:26-bookworm-slim
FROM ${BASE}
COPY .cache/links-proxy/main.cjs /proxy.cjs
ENTRYPOINT ["/bin/sh", "-c", "exec node /proxy.cjs \"${0#-host=}:${1#-port=}\""]
