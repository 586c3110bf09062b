# Toxiproxy as build-toxiproxy.sh compiles it, for engines that cannot pull the official image.
FROM scratch
COPY .cache/bin/toxiproxy-server /toxiproxy
ENTRYPOINT ["/toxiproxy"]
