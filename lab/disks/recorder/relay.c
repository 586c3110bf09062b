// The other end of each of the program's connections. It runs in the program's network, where a byte has
// arrived when the call that sends it returns. So once the program sleeps, the relay has all that it has
// sent. The lab decides what happens to the bytes.

#include "stepping.h"
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PEERS_MAX = 32, LISTENERS_MAX = 128, CONNECTIONS_MAX = 4096 };

static struct address peers[PEERS_MAX];
static unsigned peer_count;

static struct listener {
  uint32_t peer;
  uint16_t dialled_port, port;
  int fd;
} listeners[LISTENERS_MAX];
static unsigned listener_count;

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

void add_peer(struct address peer) {
  if (peer_count < PEERS_MAX) peers[peer_count++] = peer;
}

// Returns the listener for an address of a peer, or NULL if the relay cannot have another.
static struct listener *listener_for(uint32_t peer, uint16_t port) {
  struct listener *listener = listeners;
  for (; listener < listeners + listener_count; listener++)
    if (listener->peer == peer && listener->dialled_port == port) return listener;
  struct sockaddr_in own = socket_address((struct address){htonl(INADDR_LOOPBACK)});
  socklen_t length = sizeof own;
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  if (listener_count == LISTENERS_MAX || bind(fd, (struct sockaddr *)&own, length) != 0 ||
      listen(fd, SOMAXCONN) != 0 || getsockname(fd, (struct sockaddr *)&own, &length) != 0) {
    close(fd);
    report_problem("dials an address for which the lab cannot listen");
    return NULL;
  }
  listeners[listener_count++] = (struct listener){peer, port, own.sin_port, fd};
  return listener;
}

bool redirect(struct address *address) {
  for (uint32_t i = 0; i < peer_count; i++) {
    if (peers[i].host != address->host || (peers[i].port != 0 && peers[i].port != address->port)) continue;
    const struct listener *listener = listener_for(i, address->port);
    if (listener != NULL) *address = (struct address){htonl(INADDR_LOOPBACK), listener->port};
    return listener != NULL;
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
  for (struct connection *connection = connections; connection < connections + connection_count;
       connection++) {
    if (connection->id != id) continue;
    if (kind == DATA && length > 0) queue_bytes(connection, data, length);
    if (kind == END) connection->has_lab_ended = true;
    if (kind != RESET) return;
    reset_socket(connection->fd);
    remove_connection(connection);
    return;
  }
}

static void accept_from(struct listener *listener) {
  static uint32_t next_id = 1;
  int fd = accept4(listener->fd, NULL, NULL, SOCK_NONBLOCK);
  if (fd < 0 && errno == EMFILE) {
    report_problem("opens more connections than the lab can relay");
    close(listener->fd);
    listener->fd = -1;
  }
  if (fd < 0) return;
  uint32_t dialled[] = {listener->peer, ntohs(listener->dialled_port)};
  send_message(ACCEPT, next_id, dialled, sizeof dialled);
  add_connection(next_id, fd);
  next_id += 2;
}

static bool has_output(const struct connection *connection) {
  return connection->unsent_length > 0 || (connection->has_lab_ended && !connection->is_shut_down);
}

static bool write_to(struct connection *connection) {
  if (connection->unsent_length == 0)
    return connection->is_shut_down = shutdown(connection->fd, SHUT_WR) == 0;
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
  static struct pollfd polled[CONNECTIONS_MAX + LISTENERS_MAX];
  unsigned count = connection_count;
  for (unsigned i = 0; i < count; i++) {
    const struct connection *connection = &connections[i];
    short events = (connection->has_program_ended ? 0 : POLLIN) | (has_output(connection) ? POLLOUT : 0);
    polled[i] = (struct pollfd){connection->fd, events};
  }
  for (unsigned i = 0; i < listener_count; i++) polled[count + i] = (struct pollfd){listeners[i].fd, POLLIN};
  if (poll(polled, count + listener_count, 0) <= 0) return false;
  // Backwards, because a removal moves the last connection.
  for (unsigned i = count; i-- > 0;)
    if (polled[i].revents != 0) serve(&connections[i], polled[i].revents);
  for (unsigned i = 0; i < listener_count; i++)
    if (polled[count + i].revents != 0) accept_from(&listeners[i]);
  return true;
}
