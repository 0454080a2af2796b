// Inserts rows. Like most drivers, it cancels a query at its deadline, and gives the connection up
// if that does not help.
#include <poll.h>
#include <postgresql/libpq-fe.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { deadline_ms = 1000, cancel_timeout_ms = 2000, retry_ms = 500 };

static int answers(PGconn* db, int milliseconds) {
  while (PQisBusy(db)) {
    struct pollfd socket = {PQsocket(db), POLLIN, 0};
    if (poll(&socket, 1, milliseconds) < 1 || !PQconsumeInput(db)) return 0;
  }
  return 1;
}

// Returns whether the connection can still be used.
static int insert(PGconn* db, int number) {
  char id[64];
  char text[256];
  (void)snprintf(id, sizeof id, "%s-%d-%d", getenv("PICCOLO_HOST"), getpid(), number);
  (void)snprintf(text, sizeof text, "INSERT INTO orders VALUES ('%s')", id);
  if (!PQsendQuery(db, text)) return 0;
  if (!answers(db, deadline_ms)) {
    PGcancel* cancel = PQgetCancel(db);
    if (cancel) PQcancel(cancel, text, sizeof text);
    PQfreeCancel(cancel);
    if (!answers(db, cancel_timeout_ms)) return 0;
  }
  PGresult* result = PQgetResult(db);
  if (PQresultStatus(result) == PGRES_COMMAND_OK) printf("@acked orders %s\n", id);
  PQclear(result);
  if (!answers(db, cancel_timeout_ms)) return 0;
  PQclear(PQgetResult(db));
  return 1;
}

int main(void) {
  const char* seed = getenv("PICCOLO_SEED");
  const int pause_ms = seed && strtoull(seed, NULL, 10) % 4 == 0 ? 10 : 200;
  for (int number = 0;; usleep(1000 * retry_ms)) {
    PGconn* db = PQconnectdb(
        "host=pool port=6432 user=postgres connect_timeout=3 sslmode=disable gssencmode=disable");
    while (PQstatus(db) == CONNECTION_OK && insert(db, ++number)) usleep(1000 * pause_ms);
    PQfinish(db);
  }
}
