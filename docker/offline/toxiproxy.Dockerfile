# The Toxiproxy binary from build-toxiproxy.sh, for engines that cannot pull the official image.
FROM scratch
COPY .cache/bin/toxiproxy-server /toxiproxy
ENTRYPOINT ["/toxiproxy"]
