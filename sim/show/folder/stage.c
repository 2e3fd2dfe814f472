#define _XOPEN_SOURCE 700 /* for lockf */
#include "sim/show/folder/stage.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"

#define LOCK_NAME ".lock"
#define STAGE_PREFIX "raftsim-"

enum lock_result { LOCK_HELD, LOCK_UNSUPPORTED, LOCK_REMOVED, LOCK_FAILED };

/* Waits for the folder's lock. Returns LOCK_REMOVED if the previous holder deleted the lock
 * file, in which case the caller must try again. Uses lockf because, unlike flock, it is not
 * inherited by gnuplot or a server, which may outlive raftsim. */
static enum lock_result acquire_folder_lock(struct staging *stage)
{
    const char *root = text_of(&stage->root);
    const struct joined_path path = path_join(root, LOCK_NAME);
    if (mkdir(root, 0777) != 0 && (errno != EEXIST || S_ISLNK(file_mode(root))))
        return LOCK_FAILED;
    stage->lock = open(path.text, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0666);
    if (stage->lock < 0)
        return errno == ENOENT && *path.text ? LOCK_REMOVED : LOCK_FAILED;
    bool locked = lockf(stage->lock, F_LOCK, 0) == 0;
    if (!locked && errno != EINTR)
        return LOCK_UNSUPPORTED;
    struct stat held, named;
    if (locked && fstat(stage->lock, &held) == 0 && stat(path.text, &named) == 0 &&
        held.st_ino == named.st_ino)
        return LOCK_HELD;
    close(stage->lock);
    stage->lock = -1;
    return locked ? LOCK_REMOVED : LOCK_FAILED;
}

static void remove_old_staging_folders(const char *root)
{
    struct paths entries = {0};
    paths_add_entries(&entries, root, &(struct error){0});
    for (size_t i = 0; i < entries.count; i++)
        if (starts_with(path_basename(entries.items[i]), STAGE_PREFIX))
            directory_remove(entries.items[i]);
    paths_close(&entries);
}

bool staging_open(struct staging *stage, const char *folder, struct error *error)
{
    must(!stage->root.count);
    if (!directories_make(folder, error))
        return false;
    stage->lock = -1;
    text_add(&stage->root, "%s/.raftsim-stage", folder);
    enum lock_result lock = LOCK_REMOVED;
    while (lock == LOCK_REMOVED)
        lock = acquire_folder_lock(stage);
    if (lock == LOCK_HELD) /* without the lock, old staging folders may still be in use */
        remove_old_staging_folders(text_of(&stage->root));
    if (lock != LOCK_FAILED) {
        text_add(&stage->path, "%s/" STAGE_PREFIX "XXXXXX", text_of(&stage->root));
        if (mkdtemp(stage->path.data))
            return true;
    }
    refuse(error, "cannot write to %.300s: %s", folder, strerror(errno));
    text_close(&stage->path);
    staging_close(stage);
    return false;
}

void staging_close(struct staging *stage)
{
    if (!stage->root.count)
        return;
    if (stage->path.count)
        directory_remove(text_of(&stage->path));
    if (stage->lock >= 0) {
        unlink(path_join(text_of(&stage->root), LOCK_NAME).text);
        close(stage->lock);
    }
    rmdir(text_of(&stage->root));
    text_close(&stage->root);
    text_close(&stage->path);
}
