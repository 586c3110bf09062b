FROM eclipse-temurin:25
WORKDIR /app
COPY . .
RUN javac -encoding UTF-8 -sourcepath . -d classes Node.java
CMD ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", "classes", "Node"]
