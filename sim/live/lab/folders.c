#include "sim/live/lab/linux.h"

#include "sim/live/lab/folders.h"

#ifdef LAB_LINUX
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "sim/base/file.h"
#include "sim/base/text.h"

/* The ramfs is mounted here because this folder exists on every Linux and holds nothing that a
 * server reads. A new mount point would be left behind after SIGKILL, and a mount on /tmp would
 * hide the user's files. */
#define MOUNT_POINT "/proc/fs"

/* Mounts a ramfs rather than a tmpfs. etcd reserves 128 MB per member with fallocate, which on a
 * tmpfs would really use that memory. */
static char *mount_ramfs(struct error *error)
{
    /* Without MS_PRIVATE the mount would spread to the machine's namespace. */
    if (!mount("none", "/proc", NULL, MS_REC | MS_PRIVATE, NULL) &&
        !mount("raftsim", MOUNT_POINT, "ramfs", MS_NOSUID | MS_NODEV, "mode=700"))
        return copy_text(MOUNT_POINT);
    refuse(error, "cannot mount a private ramfs (%s): allow mounts, or name a folder for the data",
           strerror(errno));
    return NULL;
}

char *folders_create_root(const char *data, struct error *error)
{
    if (!data)
        return mount_ramfs(error);
    if (!directories_make(data, error))
        return NULL;
    struct text root = {0};
    char *absolute = realpath(data, NULL);
    if (absolute)
        text_add(&root, "%s/raftsim-XXXXXX", absolute);
    if (!absolute || !mkdtemp(root.data)) {
        refuse(error, "cannot create a folder in %s: %s", data, strerror(errno));
        text_close(&root);
    }
    free(absolute);
    return root.data;
}

void folders_remove_root(char *root)
{
    if (root && !strcmp(root, MOUNT_POINT))
        umount2(root, MNT_DETACH);
    else if (root)
        directory_remove(root);
    free(root);
}

bool folder_recreate(const char *path, struct error *error)
{
    if (!directory_remove(path) || mkdir(path, 0700))
        return refuse(error, "cannot create the empty folder %s: %s", path, strerror(errno));
    return true;
}
#endif
