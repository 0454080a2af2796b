// One of three nodes that pass a datagram round, so that the simulator switches between them often.

#include <arpa/inet.h>
#include <stdlib.h>
#include <unistd.h>

int main(void) {
  const char* const index = getenv("PICCOLO_INDEX");
  const unsigned own = index == NULL ? 0 : (unsigned)strtoul(index, NULL, 10);
  const int descriptor = socket(AF_INET, SOCK_DGRAM, 0);
  const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(7000)};
  struct sockaddr_in next = any;
  next.sin_addr.s_addr = htonl(0x0a000001 + own % 3);  // the hosts are 10.0.0.1 to 10.0.0.3
  if (own == 0 || bind(descriptor, (const struct sockaddr*)&any, sizeof any) != 0) return 1;
  char token = 0;
  if (own == 1) usleep(100000);
  for (int is_first = own == 1; is_first || read(descriptor, &token, 1) == 1; is_first = 0)
    sendto(descriptor, &token, 1, 0, (const struct sockaddr*)&next, sizeof next);
  return 1;
}
