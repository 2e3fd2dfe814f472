#include "sim/live/lab/linux.h"

#include "sim/live/lab/network.h"

#ifdef LAB_LINUX
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/rtnetlink.h>
#include <linux/veth.h>

#include "sim/base/file.h"
#include "sim/live/lab/netlink.h"

enum { LOOPBACK = 1, HOST_PORT = 2, GATEWAY = LAB_SUBNET + 254, CREATE = NLM_F_CREATE };

/* All veths can share this MAC address, because each is connected only to its peer. */
static const uint8_t hardware_address[6] = {2, 0, 0, 0, 0, 1};

static bool write_proc_file(const char *path, const char *value)
{
    int file = open(path, O_WRONLY | O_CLOEXEC);
    if (file < 0)
        return false;
    bool written = write(file, value, strlen(value)) >= 0;
    close(file);
    return written;
}

/* Sets `error` to advice on how to allow namespaces, chosen by the sysctls and errno. Returns
 * false. */
static bool explain_namespace_error(struct error *error)
{
    static const struct {
        const char *path, *forbids, *remedy;
    } settings[] = {
        {"/proc/sys/user/max_net_namespaces", "0\n", "user.max_net_namespaces=10000"},
        {"/proc/sys/user/max_user_namespaces", "0\n", "user.max_user_namespaces=10000"},
        {"/proc/sys/kernel/unprivileged_userns_clone", "0\n", "kernel.unprivileged_userns_clone=1"},
        {"/proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1\n",
         "kernel.apparmor_restrict_unprivileged_userns=0"},
    };
    int cause = errno;
    for (size_t i = 0; i < countof(settings); i++) {
        char *value = file_text(settings[i].path);
        bool forbids = value && !strcmp(value, settings[i].forbids);
        free(value);
        if (forbids)
            return refuse(error, "the kernel forbids private networks: allow them with `sysctl %s`",
                          settings[i].remedy);
    }
    return refuse(error, "cannot create a private network (%s): %s", strerror(cause),
                  cause == ENOSPC
                      ? "raise the sysctls user.max_{user,net,mnt}_namespaces"
                      : "in a chroot, run as root with /proc mounted; a container needs a seccomp "
                        "profile that allows namespaces, as with --privileged");
}

/* Enters a new user namespace in which the current user is root. Files still belong to the same
 * user. */
static bool enter_user_namespace(void)
{
    char user[32], group[32];
    snprintf(user, sizeof user, "0 %u 1", geteuid());
    snprintf(group, sizeof group, "0 %u 1", getegid());
    return !unshare(CLONE_NEWUSER) && write_proc_file("/proc/self/setgroups", "deny") &&
           write_proc_file("/proc/self/uid_map", user) &&
           write_proc_file("/proc/self/gid_map", group);
}

/* Enters a new network namespace. Returns its descriptor, or -1. */
static int enter_new_network(void)
{
    if (unshare(CLONE_NEWNET))
        return -1;
    /* Ignore a failure: the file is missing if the kernel has no IPv6. */
    write_proc_file("/proc/sys/net/ipv6/conf/default/disable_ipv6", "1");
    return open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
}

static void add_device_up_message(struct netlink *request, int device)
{
    struct ifinfomsg link = {.ifi_index = device, .ifi_flags = IFF_UP, .ifi_change = IFF_UP};
    netlink_begin_message(request, RTM_NEWLINK, 0, &link, sizeof link);
}

static void add_veth(struct netlink *request, uint32_t host, int router)
{
    struct ifinfomsg near = {.ifi_index = HOST_PORT}, far = {.ifi_index = ROUTER_PORTS + (int)host};
    netlink_begin_message(request, RTM_NEWLINK, CREATE, &near, sizeof near);
    netlink_put_string(request, IFLA_IFNAME, "eth0");
    netlink_put(request, IFLA_ADDRESS, hardware_address, sizeof hardware_address);
    /* Send one TCP segment per packet, so that each is lost independently. */
    netlink_put_u32(request, IFLA_GSO_MAX_SEGS, 1);
    netlink_begin_nested(request, IFLA_LINKINFO);
    netlink_put_string(request, IFLA_INFO_KIND, "veth");
    netlink_begin_nested(request, IFLA_INFO_DATA);
    netlink_begin_nested(request, VETH_INFO_PEER);
    netlink_put_raw(request, &far, sizeof far);
    netlink_put(request, IFLA_ADDRESS, hardware_address, sizeof hardware_address);
    netlink_put_u32(request, IFLA_NET_NS_FD, (uint32_t)router);
    netlink_end_nested(request);
    netlink_end_nested(request);
    netlink_end_nested(request);
}

static void add_address(struct netlink *request, uint32_t address)
{
    struct ifaddrmsg header = {.ifa_family = AF_INET, .ifa_prefixlen = 32, .ifa_index = HOST_PORT};
    netlink_begin_message(request, RTM_NEWADDR, CREATE, &header, sizeof header);
    netlink_put_u32(request, IFA_LOCAL, htonl(address));
}

/* Adds a permanent neighbour entry, to avoid ARP and the delays that it would add. */
static void add_neighbour(struct netlink *request, int device, uint32_t address)
{
    struct ndmsg header = {
        .ndm_family = AF_INET, .ndm_ifindex = device, .ndm_state = NUD_PERMANENT};
    netlink_begin_message(request, RTM_NEWNEIGH, CREATE, &header, sizeof header);
    netlink_put_u32(request, NDA_DST, htonl(address));
    netlink_put(request, NDA_LLADDR, hardware_address, sizeof hardware_address);
}

/* Adds a direct route to one host, or a route through the gateway if `address` is LAB_SUBNET. */
static void add_route(struct netlink *request, int device, uint32_t address)
{
    bool direct = address != LAB_SUBNET;
    struct rtmsg header = {.rtm_family = AF_INET,
                           .rtm_dst_len = direct ? 32 : 24,
                           .rtm_table = RT_TABLE_MAIN,
                           .rtm_protocol = RTPROT_STATIC,
                           .rtm_scope = direct ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE,
                           .rtm_type = RTN_UNICAST,
                           .rtm_flags = direct ? 0 : RTNH_F_ONLINK};
    netlink_begin_message(request, RTM_NEWROUTE, CREATE, &header, sizeof header);
    netlink_put_u32(request, RTA_DST, htonl(address));
    netlink_put_u32(request, RTA_OIF, (uint32_t)device);
    if (direct)
        return;
    netlink_put_u32(request, RTA_GATEWAY, htonl(GATEWAY));
    /* Always use CUBIC congestion control, so that recovery from loss does not depend on the
     * machine's default. */
    netlink_begin_nested(request, RTA_METRICS);
    netlink_put_string(request, RTAX_CC_ALGO, "cubic");
    netlink_end_nested(request);
}

/* Sends the netlink request to the kernel, which applies it to the caller's current network
 * namespace. Frees the request. */
static bool send_request(struct netlink *request)
{
    int kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    bool done = kernel >= 0 && netlink_send(request, kernel);
    if (kernel >= 0)
        close(kernel);
    text_close(&request->bytes);
    return done;
}

static bool configure_host(uint32_t host, int router)
{
    struct netlink request = {0};
    add_veth(&request, host, router);
    add_device_up_message(&request, LOOPBACK);
    add_device_up_message(&request, HOST_PORT);
    add_address(&request, LAB_SUBNET + host);
    add_neighbour(&request, HOST_PORT, GATEWAY);
    add_route(&request, HOST_PORT, LAB_SUBNET);
    return send_request(&request);
}

static bool configure_router(const struct lab_plan *plan)
{
    struct netlink request = {0};
    add_device_up_message(&request, LOOPBACK);
    for (uint32_t host = 1; host <= plan->host_count; host++) {
        int port = ROUTER_PORTS + (int)host;
        add_device_up_message(&request, port);
        add_neighbour(&request, port, LAB_SUBNET + host);
        /* If links have delays, route the packets that the router itself creates (the firewall's
         * TCP resets) to the loopback device. The process that delays packets (relay.h) picks them
         * up there, and delays them like any other packet. */
        add_route(&request, plan->delays ? LOOPBACK : port, LAB_SUBNET + host);
    }
    return send_request(&request);
}

/* Creates each host's network namespace, stores its descriptor in `namespaces`, and links it to the
 * router's. On success, the caller ends up in the router's namespace. */
static bool connect_hosts(const struct lab_plan *plan, int router, int *namespaces,
                          struct error *error)
{
    /* Always set ip_forward, because a new namespace inherits it from the machine. */
    if (!write_proc_file("/proc/sys/net/ipv4/ip_forward", plan->delays ? "0" : "1"))
        return explain_namespace_error(error);
    for (uint32_t host = 1; host <= plan->host_count; host++) {
        namespaces[host] = enter_new_network();
        if (namespaces[host] < 0)
            return explain_namespace_error(error);
        if (configure_host(host, router))
            continue;
        if (errno == EPERM)
            return explain_namespace_error(error);
        return refuse(error, "cannot connect a host (%s): the kernel needs veth and tcp_cubic",
                      strerror(errno));
    }
    if (setns(router, CLONE_NEWNET) || !configure_router(plan))
        return refuse(error, "cannot connect the hosts: %s", strerror(errno));
    return true;
}

bool network_create_namespaces(const struct lab_plan *plan, int *namespaces, struct error *error)
{
    if (unshare(CLONE_NEWNS) && (!enter_user_namespace() || unshare(CLONE_NEWNS)))
        return explain_namespace_error(error);
    int router = enter_new_network();
    if (router < 0)
        return explain_namespace_error(error);
    bool built = connect_hosts(plan, router, namespaces, error);
    close(router);
    return built;
}
#endif
