# Run the build command of raft-lab.json first. The program needs only a C library.
FROM debian:trixie-slim
COPY target/release/my-node /my-node
CMD ["/my-node"]
