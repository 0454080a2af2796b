// Inserts rows into its table and runs checkpoints at random: worker TABLE. Committed rows must stay, and the database must stay sound.
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static sqlite3* db;
static long number;

static int keep_number(void* unused, int count, char** values, char** names) {
  number = values[0] ? atol(values[0]) : 0;
  return 0;
}

static int run(const char* sql) {
  int result = sqlite3_exec(db, sql, keep_number, NULL, NULL);
  if (result == SQLITE_CORRUPT) {
    puts("WRONG: corrupt");
    exit(1);
  }
  return result == SQLITE_OK;
}

int main(int argc, char** argv) {
  char insert[200], count[200];
  long committed = 0;
  snprintf(insert, sizeof insert, "INSERT INTO %s VALUES (randomblob(100))", argv[1]);
  snprintf(count, sizeof count, "SELECT max(rowid) FROM %s", argv[1]);
  sqlite3_open("db", &db);
  sqlite3_busy_timeout(db, 1000);
  for (;; usleep(arc4random_uniform(20000))) {
    if (arc4random_uniform(2)) {
      run("PRAGMA wal_checkpoint");
      continue;
    }
    if (run(count) && number < committed) {
      printf("WRONG: %ld of %ld committed rows\n", number, committed);
      return 1;
    }
    if (run(insert)) committed = sqlite3_last_insert_rowid(db);
  }
}
