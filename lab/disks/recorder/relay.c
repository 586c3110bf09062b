// The other end of each of the program's connections. It runs in the program's network, where a byte has arrived
// when the call that sends it returns. So once the program sleeps, the relay has all that it has sent. The lab
// decides what happens to the bytes.

#include "stepping.h"
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PEERS_MAX = 32, CONNECTIONS_MAX = 4096 };

static struct {
  struct address address;
  uint16_t port;
  int listener;
} peers[PEERS_MAX];
static unsigned peer_count;

static struct connection {
  uint32_t id; // Odd if the program has dialled, and even if the lab has.
  int fd;
  char *unsent;
  size_t unsent_length;
  bool has_lab_ended, is_shut_down, has_program_ended;
} connections[CONNECTIONS_MAX];
static unsigned connection_count;

static struct sockaddr_in socket_address(struct address address) {
  return (struct sockaddr_in){AF_INET, address.port, {address.host}};
}

bool add_peer(struct address peer) {
  struct sockaddr_in own = socket_address((struct address){htonl(INADDR_LOOPBACK)});
  socklen_t length = sizeof own;
  int listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  if (peer_count == PEERS_MAX || bind(listener, (struct sockaddr *)&own, length) != 0) return false;
  if (listen(listener, SOMAXCONN) != 0 || getsockname(listener, (struct sockaddr *)&own, &length) != 0) return false;
  peers[peer_count].address = peer;
  peers[peer_count].port = own.sin_port;
  peers[peer_count++].listener = listener;
  return true;
}

bool redirect(struct address *address) {
  for (unsigned i = 0; i < peer_count; i++) {
    if (memcmp(&peers[i].address, address, sizeof *address) != 0) continue;
    *address = (struct address){htonl(INADDR_LOOPBACK), peers[i].port};
    return true;
  }
  return false;
}

static void turn_on(int fd, int option) { setsockopt(fd, IPPROTO_TCP, option, &(int){1}, sizeof(int)); }

// A reset leaves no port in TIME_WAIT.
static void reset_socket(int fd) {
  setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){.l_onoff = 1}, sizeof(struct linger));
  close(fd);
}

static void add_connection(uint32_t id, int fd) {
  if (fd < 0 || connection_count == CONNECTIONS_MAX) {
    reset_socket(fd);
    send_message(RESET, id, NULL, 0);
    return;
  }
  turn_on(fd, TCP_NODELAY);
  connections[connection_count++] = (struct connection){.id = id, .fd = fd};
}

static void remove_connection(struct connection *connection) {
  free(connection->unsent);
  *connection = connections[--connection_count];
}

static void dial(uint32_t id, const char *data) {
  struct address address;
  memcpy(&address, data, sizeof address);
  struct sockaddr_in target = socket_address(address);
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  if (connect(fd, (struct sockaddr *)&target, sizeof target) != 0 && errno != EINPROGRESS) {
    close(fd);
    fd = -1;
  }
  add_connection(id, fd);
}

static void queue_bytes(struct connection *connection, const char *data, size_t length) {
  connection->unsent = realloc(connection->unsent, connection->unsent_length + length);
  if (connection->unsent == NULL) _exit(1);
  memcpy(connection->unsent + connection->unsent_length, data, length);
  connection->unsent_length += length;
}

void relay_message(enum message_kind kind, uint32_t id, const char *data, size_t length) {
  if (kind == DIAL) dial(id, data);
  for (struct connection *connection = connections; connection < connections + connection_count; connection++) {
    if (connection->id != id) continue;
    if (kind == DATA && length > 0) queue_bytes(connection, data, length);
    if (kind == END) connection->has_lab_ended = true;
    if (kind != RESET) return;
    reset_socket(connection->fd);
    remove_connection(connection);
    return;
  }
}

static void accept_from(uint32_t peer) {
  static uint32_t next_id = 1;
  int fd = accept4(peers[peer].listener, NULL, NULL, SOCK_NONBLOCK);
  if (fd < 0 && errno == EMFILE) {
    report_problem("opens more connections than the lab can relay");
    close(peers[peer].listener);
    peers[peer].listener = -1;
  }
  if (fd < 0) return;
  send_message(ACCEPT, next_id, &peer, sizeof peer);
  add_connection(next_id, fd);
  next_id += 2;
}

static bool has_output(const struct connection *connection) {
  return connection->unsent_length > 0 || (connection->has_lab_ended && !connection->is_shut_down);
}

static bool write_to(struct connection *connection) {
  if (connection->unsent_length == 0) return connection->is_shut_down = shutdown(connection->fd, SHUT_WR) == 0;
  ssize_t count = send(connection->fd, connection->unsent, connection->unsent_length, MSG_NOSIGNAL);
  if (count < 0) return errno == EAGAIN;
  memmove(connection->unsent, connection->unsent + count, connection->unsent_length -= count);
  return true;
}

static bool read_from(struct connection *connection) {
  static char bytes[1 << 16];
  ssize_t count = read(connection->fd, bytes, sizeof bytes);
  if (count < 0) return errno == EAGAIN;
  // A delayed acknowledgement would make a program with Nagle's algorithm wait for the machine's clock.
  turn_on(connection->fd, TCP_QUICKACK);
  send_message(count == 0 ? END : DATA, connection->id, bytes, count);
  connection->has_program_ended = count == 0;
  return true;
}

static void serve(struct connection *connection, short events) {
  bool works = events & POLLIN ? read_from(connection) : events & POLLOUT ? write_to(connection) : false;
  bool is_over = connection->has_program_ended && connection->is_shut_down;
  if (works && !is_over) return;
  if (!is_over) send_message(RESET, connection->id, NULL, 0);
  close(connection->fd);
  remove_connection(connection);
}

bool relay(void) {
  static struct pollfd polled[CONNECTIONS_MAX + PEERS_MAX];
  unsigned count = connection_count;
  for (unsigned i = 0; i < count; i++) {
    const struct connection *connection = &connections[i];
    short events = (connection->has_program_ended ? 0 : POLLIN) | (has_output(connection) ? POLLOUT : 0);
    polled[i] = (struct pollfd){connection->fd, events};
  }
  for (unsigned i = 0; i < peer_count; i++) polled[count + i] = (struct pollfd){peers[i].listener, POLLIN};
  if (poll(polled, count + peer_count, 0) <= 0) return false;
  // Backwards, because a removal moves the last connection.
  for (unsigned i = count; i-- > 0;)
    if (polled[i].revents != 0) serve(&connections[i], polled[i].revents);
  for (unsigned i = 0; i < peer_count; i++)
    if (polled[count + i].revents != 0) accept_from(i);
  return true;
}
