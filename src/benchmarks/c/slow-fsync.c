/*
 * Adds FSYNC_DELAY_US (default 2000) to every fsync and fdatasync, to imitate a network volume.
 *
 *   cc -O2 -shared -fPIC -o target/slow-fsync.so src/benchmarks/c/slow-fsync.c
 *   LD_PRELOAD=$PWD/target/slow-fsync.so target/minikafka bench partitions
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int delayed(long call, int fd) {
  const char *setting = getenv("FSYNC_DELAY_US");
  long us = setting ? atol(setting) : 2000;
  struct timespec left = {us / 1000000, us % 1000000 * 1000};
  int result = syscall(call, fd);
  while (result == 0 && nanosleep(&left, &left) != 0 && errno == EINTR) {
  }
  return result;
}

int fsync(int fd) { return delayed(SYS_fsync, fd); }

int fdatasync(int fd) { return delayed(SYS_fdatasync, fd); }
