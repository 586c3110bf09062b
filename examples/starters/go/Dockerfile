# Run the build command of raft-lab.json first. The program is static, so it needs no base image.
FROM scratch
COPY raft-node /raft-node
CMD ["/raft-node"]
