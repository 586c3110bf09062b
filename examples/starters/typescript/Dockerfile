FROM node:26-bookworm-slim
WORKDIR /app
COPY . .
CMD ["node", "node.ts"]
