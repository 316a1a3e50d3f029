// The real files below a simulated disk.
#define _GNU_SOURCE
#include "eddy_disk.h"
#include "eddy_result.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PAGE = 4096, CHUNK = 16 * PAGE, LONGEST_RUN = 1 << 20 };

static const char ZEROS[CHUNK];

static int64_t least(int64_t a, int64_t b) { return a < b ? a : b; }

int32_t eddy_disk_position(int32_t file, int64_t *position) {
  *position = lseek(file, 0, SEEK_CUR);
  return eddy_disk_flags(file);
}

int32_t eddy_disk_flags(int32_t file) { return (int32_t)eddy_result_of(fcntl(file, F_GETFL)); }

int32_t eddy_disk_open(const char *path, bool writes) {
  int flags = (writes ? O_RDWR : O_RDONLY) | O_CLOEXEC;
  int64_t file;
  EDDY_UNINTERRUPTED(file, open(path, flags));
  struct stat found;
  if (file != -EACCES || stat(path, &found) < 0 || chmod(path, S_IRUSR | S_IWUSR) < 0) return (int32_t)file;
  EDDY_UNINTERRUPTED(file, open(path, flags));
  (void)chmod(path, found.st_mode & 07777);
  return (int32_t)file;
}

int32_t eddy_disk_create(const char *path, uint32_t permissions) {
  int64_t file;
  EDDY_UNINTERRUPTED(file, open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, permissions));
  if (file >= 0) (void)fchmod((int)file, permissions);
  return (int32_t)file;
}

int32_t eddy_disk_open_nameless(const char *path) {
  int64_t file;
  EDDY_UNINTERRUPTED(file, open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR));
  if (file >= 0) (void)unlink(path);
  return (int32_t)file;
}

int32_t eddy_disk_read(int32_t file, int64_t offset, void *bytes, int64_t count) {
  int64_t done = 0, part = 0;
  for (; done < count; done += part) {
    EDDY_UNINTERRUPTED(part, pread(file, (char *)bytes + done, (size_t)(count - done), offset + done));
    if (part <= 0) break;
  }
  memset((char *)bytes + done, 0, (size_t)(count - done));
  return part < 0 ? (int32_t)part : 0;
}

int32_t eddy_disk_write(int32_t file, int64_t offset, const void *bytes, int64_t count) {
  for (int64_t done = 0, part; done < count; done += part) {
    EDDY_UNINTERRUPTED(part, pwrite(file, (const char *)bytes + done, (size_t)(count - done), offset + done));
    if (part < 0) return (int32_t)part;
  }
  return 0;
}

int32_t eddy_disk_clear(int32_t file, int64_t start, int64_t end) {
  int64_t result = -1;
  if (end - start >= PAGE) {
    EDDY_UNINTERRUPTED(result, fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, start, end - start));
  }
  if (result == 0) return 0;
  for (result = 0; start < end && result == 0; start += CHUNK) {
    result = eddy_disk_write(file, start, ZEROS, least(CHUNK, end - start));
  }
  return (int32_t)result;
}

int32_t eddy_disk_resize(int32_t file, int64_t size) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, ftruncate(file, size));
  return (int32_t)result;
}

/// The first place from `offset` on that is in no hole.
static int64_t next_data(int32_t file, int64_t offset) {
  if (file < 0) return INT64_MAX;
  int64_t found = lseek(file, offset, SEEK_DATA);
  return found >= 0 ? found : errno == ENXIO ? INT64_MAX : offset;
}

bool eddy_disk_find_difference(int32_t file, int32_t other, int64_t *start, int64_t *end) {
  char own[CHUNK], others[CHUNK];
  const char *compared = other < 0 ? ZEROS : others;
  int64_t first = -1, last = -1;
  bool is_over = false;
  for (int64_t at = *start, count; at < *end && !is_over; at += count) {
    if (first < 0 && *end - at > CHUNK) at = least(next_data(file, at), next_data(other, at));
    if (at >= *end) break;
    count = least(CHUNK - at % PAGE, *end - at);
    eddy_disk_read(file, at, own, count);
    if (other >= 0) eddy_disk_read(other, at, others, count);
    for (int64_t from = 0, to; from < count && !is_over; from = to) {
      to = least(count, from + PAGE - (at + from) % PAGE);
      if (memcmp(own + from, compared + from, (size_t)(to - from)) == 0) {
        is_over = first >= 0;
        continue;
      }
      int64_t low = from, high = to;
      while (own[low] == compared[low]) low++;
      while (own[high - 1] == compared[high - 1]) high--;
      if (first < 0) first = at + low;
      last = at + high;
      is_over = last - first > LONGEST_RUN - PAGE;
    }
  }
  *start = first, *end = last;
  return first >= 0;
}

int32_t eddy_disk_make_directory(const char *path, uint32_t permissions, uint32_t owner, uint32_t group) {
  if (mkdir(path, S_IRWXU) < 0) return -errno;
  // Only root's programs have other owners.
  (void)!chown(path, owner, group);
  return (int32_t)eddy_result_of(chmod(path, permissions));
}

int32_t eddy_disk_set_access(const char *path, uint32_t permissions, uint32_t owner, uint32_t group) {
  struct stat status;
  if (lstat(path, &status) < 0) return -errno;
  if (status.st_uid != owner || status.st_gid != group) (void)!lchown(path, owner, group);
  return S_ISLNK(status.st_mode) ? 0 : (int32_t)eddy_result_of(chmod(path, permissions));
}

int32_t eddy_disk_make_special(const char *path, bool is_pipe) {
  return (int32_t)eddy_result_of(mknod(path, (is_pipe ? S_IFIFO : S_IFSOCK) | S_IRUSR | S_IWUSR, 0));
}
