#include "sim/live/lab/linux.h"

#include "sim/live/lab/relay.h"

#ifdef LAB_LINUX
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/if_ether.h>
#include <linux/if_packet.h>

#include "sim/base/rng.h"
#include "sim/base/stopwatch.h"
#include "sim/live/lab/isolate.h"
#include "sim/live/lab/network.h"
#include "sim/live/lab/timing.h"

/* Incoming packets wait in a memory-mapped ring until the relay process reads them, because an
 * unprivileged socket's buffer would hold too few. */
enum { FRAME_SIZE = 2048, FRAMES = 4096, BLOCK_SIZE = 65536, RING_SIZE = FRAMES * FRAME_SIZE };
/* A link queues at most this many bytes and drops further packets, as a router does. */
enum { QUEUE_MAX = 8 << 20 };
/* The descriptors of the relay's process. */
enum { ARRIVALS, DEPARTURES, ERRORS, TIMER, DESCRIPTORS };

/* The settings of the relay, the process that delays packets. This struct is in memory shared with
 * that process. The process is a fork of the caller, so the `delays` pointers are valid in both. */
struct relay {
    pid_t process;
    uint32_t host_count;
    uint64_t seed, buffer_bytes;
    _Atomic uint64_t bandwidths[LAB_HOSTS_MAX * LAB_HOSTS_MAX];
    const struct distribution *_Atomic delays[LAB_HOSTS_MAX * LAB_HOSTS_MAX][LINK_DELAYS_MAX];
};

struct packet {
    struct packet *next;
    uint64_t due_ns;
    size_t size;
    uint8_t bytes[];
};

struct queue {
    struct packet *first, *last;
    size_t size;
    uint64_t draws;
    uint64_t idle_ns; /* when the link finishes transmitting its queued packets */
};

static uint32_t link_index(const struct relay *relay, uint32_t from, uint32_t to)
{
    return (from - 1) * relay->host_count + to - 1;
}

/* Completes a TCP or UDP checksum (RFC 1071). The sender has summed only the addresses, and left
 * the rest to a network card. */
static void finish_checksum(struct packet *packet, const struct iphdr *header)
{
    size_t payload_start = header->ihl * sizeof(uint32_t);
    size_t field =
        payload_start + (header->protocol == IPPROTO_TCP ? offsetof(struct tcphdr, check)
                                                         : offsetof(struct udphdr, check));
    if (field + sizeof(uint16_t) > packet->size)
        return;
    uint32_t sum = 0;
    for (size_t i = payload_start; i < packet->size; i++)
        sum += (uint32_t)packet->bytes[i] << (i % 2 ? 0 : 8);
    uint16_t checksum = htons((uint16_t)(0xffff - sum % 0xffff));
    memcpy(packet->bytes + field, &checksum, sizeof checksum);
}

/* Reserves bandwidth for a packet, and advances `*at_ns` to when its last bit has left. Returns
 * false if the link's buffer is full. */
static bool reserve_bandwidth(const struct relay *relay, struct queue *queue, uint64_t rate,
                              uint64_t size, uint64_t *at_ns)
{
    uint64_t start_ns = max_u64(queue->idle_ns, *at_ns);
    if (start_ns - *at_ns > relay->buffer_bytes * 8 * NS_PER_S / rate)
        return false;
    *at_ns = queue->idle_ns = start_ns + size * 8 * NS_PER_S / rate;
    return true;
}

/* Queues a copy of the packet on its link, due after the link's transmission time and random
 * delays. Drops it if the link's buffer is full or it is not between two hosts. */
static void enqueue_packet(struct relay *relay, struct queue *queues,
                           const struct tpacket2_hdr *frame, uint64_t sent_ns)
{
    const char *bytes = (const char *)frame + frame->tp_net;
    struct iphdr header;
    if (frame->tp_snaplen < sizeof header)
        return;
    memcpy(&header, bytes, sizeof header);
    uint32_t from = ntohl(header.saddr) - LAB_SUBNET, to = ntohl(header.daddr) - LAB_SUBNET;
    if (from < 1 || from > relay->host_count || to < 1 || to > relay->host_count)
        return;
    uint32_t link = link_index(relay, from, to);
    struct queue *queue = &queues[link];
    uint64_t rate = relay->bandwidths[link];
    if (queue->size + frame->tp_snaplen > QUEUE_MAX ||
        (rate && !reserve_bandwidth(relay, queue, rate, frame->tp_snaplen, &sent_ns)))
        return;

    struct packet *packet = allocate(1, sizeof *packet + frame->tp_snaplen);
    packet->size = frame->tp_snaplen;
    memcpy(packet->bytes, bytes, packet->size);
    if (frame->tp_status & TP_STATUS_CSUMNOTREADY)
        finish_checksum(packet, &header);
    packet->due_ns = sent_ns;
    uint64_t key = rng_key(relay->seed, RNG_LATENCY, from << 8, to);
    const struct distribution *delay;
    for (size_t i = 0; i < LINK_DELAYS_MAX && (delay = relay->delays[link][i]); i++) {
        uint64_t drawn_ns = distribution_sample(delay, chance_draw(key, queue->draws++));
        packet->due_ns = min_u64(packet->due_ns + drawn_ns, NS_MAX);
    }
    *(queue->first ? &queue->last->next : &queue->first) = packet;
    queue->last = packet;
    queue->size += packet->size;
}

/* Sends a delayed packet to host `to`. Names the host's veth explicitly: the routing table points
 * at the loopback device, where this process would receive the packet again. An error only means
 * that the firewall dropped the packet. */
static void send_to_host(struct packet *packet, uint32_t to)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(LAB_SUBNET + to)};
    struct in_pktinfo route = {.ipi_ifindex = ROUTER_PORTS + (int)to};
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof route)] = {0};
    struct msghdr message = {.msg_name = &address,
                             .msg_namelen = sizeof address,
                             .msg_iov = &(struct iovec){packet->bytes, packet->size},
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = sizeof control};
    struct cmsghdr *option = CMSG_FIRSTHDR(&message);
    *option = (struct cmsghdr){
        .cmsg_len = CMSG_LEN(sizeof route), .cmsg_level = IPPROTO_IP, .cmsg_type = IP_PKTINFO};
    memcpy(CMSG_DATA(option), &route, sizeof route);
    sendmsg(DEPARTURES, &message, 0);
}

/* Sends the most overdue packet and returns 0. If no packet is due, returns the time at which the
 * next packet is due, or NS_MAX. */
static uint64_t send_next_due_packet(const struct relay *relay, struct queue *queues)
{
    uint32_t link = 0;
    uint64_t due_ns = NS_MAX;
    for (uint32_t i = 0; i < relay->host_count * relay->host_count; i++)
        if (queues[i].first && queues[i].first->due_ns < due_ns) {
            link = i;
            due_ns = queues[i].first->due_ns;
        }
    struct packet *packet = queues[link].first;
    if (!packet || due_ns > wall_ns())
        return due_ns;
    queues[link].first = packet->next;
    queues[link].size -= packet->size;
    send_to_host(packet, link % relay->host_count + 1);
    free(packet);
    return 0;
}

/* The main loop of the process that delays packets: queues each packet, and sends it when due. */
static _Noreturn void run_relay(struct relay *relay, void *ring)
{
    struct queue *queues = allocate(countof(relay->delays), sizeof *queues);
    uint64_t offset_ns = 0, timer_ns = NS_MAX;
    for (size_t next = 0;;) {
        struct tpacket2_hdr *frame = (void *)((char *)ring + next * FRAME_SIZE);
        if (__atomic_load_n(&frame->tp_status, __ATOMIC_ACQUIRE) & TP_STATUS_USER) {
            /* Count the delay from the kernel's receive timestamp, so that the relay's own wake-up
             * time does not add to it. */
            struct timespec stamp = {.tv_sec = frame->tp_sec, .tv_nsec = frame->tp_nsec};
            enqueue_packet(relay, queues, frame, realtime_to_monotonic_ns(&offset_ns, stamp));
            __atomic_store_n(&frame->tp_status, TP_STATUS_KERNEL, __ATOMIC_RELEASE);
            next = (next + 1) % FRAMES;
            continue;
        }
        uint64_t due_ns = send_next_due_packet(relay, queues);
        if (!due_ns)
            continue;
        if (due_ns != timer_ns)
            alarm_set(TIMER, timer_ns = due_ns);
        poll((struct pollfd[]){{ARRIVALS, POLLIN, 0}, {TIMER, POLLIN, 0}}, 2, -1);
    }
}

static void *map_receive_ring(int arrivals)
{
    int version = TPACKET_V2;
    struct tpacket_req ring = {.tp_block_size = BLOCK_SIZE,
                               .tp_block_nr = RING_SIZE / BLOCK_SIZE,
                               .tp_frame_size = FRAME_SIZE,
                               .tp_frame_nr = FRAMES};
    struct sockaddr_ll all_devices = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_IP)};
    if (setsockopt(arrivals, SOL_PACKET, PACKET_VERSION, &version, sizeof version) ||
        setsockopt(arrivals, SOL_PACKET, PACKET_RX_RING, &ring, sizeof ring) ||
        bind(arrivals, (struct sockaddr *)&all_devices, sizeof all_devices))
        return MAP_FAILED;
    return mmap(NULL, RING_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, arrivals, 0);
}

static bool start_relay(struct relay *relay, const int *descriptors, struct error *error)
{
    bool opened =
        descriptors[ARRIVALS] >= 0 && descriptors[DEPARTURES] >= 0 && descriptors[TIMER] >= 0;
    void *ring = opened ? map_receive_ring(descriptors[ARRIVALS]) : MAP_FAILED;
    if (ring == MAP_FAILED)
        return refuse(error, "cannot delay packets (%s): allow packet sockets and raw sockets",
                      strerror(errno));
    pid_t process = isolate_fork(descriptors, DESCRIPTORS, error);
    if (process == 0)
        run_relay(relay, ring);
    munmap(ring, RING_SIZE);
    relay->process = process;
    return process > 0;
}

struct relay *relay_open(const struct lab_plan *plan, struct error *error)
{
    struct relay *relay = allocate_shared_memory(sizeof *relay);
    relay->host_count = plan->host_count;
    relay->seed = plan->seed;
    relay->buffer_bytes = plan->buffer_bytes;
    int descriptors[DESCRIPTORS] = {[ARRIVALS] = socket(AF_PACKET, SOCK_DGRAM, 0),
                                    [DEPARTURES] = socket(AF_INET, SOCK_RAW, IPPROTO_RAW),
                                    [ERRORS] = dup(STDERR_FILENO),
                                    [TIMER] = alarm_open()};
    bool started = start_relay(relay, descriptors, error);
    for (size_t i = 0; i < DESCRIPTORS; i++)
        if (descriptors[i] >= 0)
            close(descriptors[i]);
    if (started)
        return relay;
    relay_close(relay);
    return NULL;
}

void relay_set(struct relay *relay, const struct lab_link *links)
{
    for (uint32_t from = 1; from <= relay->host_count; from++)
        for (uint32_t to = 1; to <= relay->host_count; to++) {
            const struct lab_link *link = &links[from * (relay->host_count + 1) + to];
            atomic_store(&relay->bandwidths[link_index(relay, from, to)], link->bandwidth);
            for (size_t i = 0; i < LINK_DELAYS_MAX; i++)
                atomic_store(&relay->delays[link_index(relay, from, to)][i], link->delays[i]);
        }
}

void relay_close(struct relay *relay)
{
    if (!relay)
        return;
    isolate_kill(relay->process);
    munmap(relay, sizeof *relay);
}
#endif
