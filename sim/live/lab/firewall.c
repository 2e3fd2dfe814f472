#include "sim/live/lab/linux.h"

#include "sim/live/lab/firewall.h"

#ifdef LAB_LINUX
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include "sim/live/lab/netlink.h"
#include "sim/live/lab/network.h"

/* The rules are sent by netlink, because nft(8) takes 0.3 ms to parse each one and faults must be
 * on time. */

#define TABLE "raftsim"
#define CHAIN "links"

enum { TCP_FLAGS_OFFSET = 13, BATCH_MAX = 1 << 20 };

struct firewall {
    int kernel;
    uint32_t host_count;
    struct text in_force; /* the batch that created the current rules */
};

/* A firewall rule: the verdict applies to the packets from one host to another that meet all
 * conditions. */
struct rule {
    uint32_t from, to;
    /* If flag_mask is not 0, match only TCP segments whose flags under that mask equal `flags`. */
    uint8_t flag_mask, flags;
    uint32_t share; /* if not 0, match packets at random with probability share / 2^32 */
    enum link_block verdict;
};

static void put_be32_attribute(struct netlink *batch, int type, uint32_t number)
{
    netlink_put_u32(batch, type, htonl(number));
}

static void put_data_attribute(struct netlink *batch, int type, const void *bytes, size_t size)
{
    netlink_begin_nested(batch, type);
    netlink_put(batch, NFTA_DATA_VALUE, bytes, size);
    netlink_end_nested(batch);
}

static void add_batch_delimiter(struct netlink *batch, int mark)
{
    struct nfgenmsg header = {.res_id = htons(NFNL_SUBSYS_NFTABLES)};
    netlink_begin_message(batch, mark, 0, &header, sizeof header);
}

static void begin_command(struct netlink *batch, int command, int flags)
{
    struct nfgenmsg header = {.nfgen_family = NFPROTO_IPV4};
    netlink_begin_message(batch, NFNL_SUBSYS_NFTABLES << 8 | command, flags, &header,
                          sizeof header);
}

static void begin_expression(struct netlink *batch, const char *name)
{
    netlink_begin_nested(batch, NFTA_LIST_ELEM);
    netlink_put_string(batch, NFTA_EXPR_NAME, name);
    netlink_begin_nested(batch, NFTA_EXPR_DATA);
}

static void end_expression(struct netlink *batch)
{
    netlink_end_nested(batch);
    netlink_end_nested(batch);
}

/* The nftables expressions below pass their values through one register, NFT_REG_1. */
static void load_header_field(struct netlink *batch, uint32_t header, uint32_t offset,
                              uint32_t size)
{
    begin_expression(batch, "payload");
    put_be32_attribute(batch, NFTA_PAYLOAD_DREG, NFT_REG_1);
    put_be32_attribute(batch, NFTA_PAYLOAD_BASE, header);
    put_be32_attribute(batch, NFTA_PAYLOAD_OFFSET, offset);
    put_be32_attribute(batch, NFTA_PAYLOAD_LEN, size);
    end_expression(batch);
}

static void load_random(struct netlink *batch)
{
    begin_expression(batch, "meta");
    put_be32_attribute(batch, NFTA_META_DREG, NFT_REG_1);
    put_be32_attribute(batch, NFTA_META_KEY, NFT_META_PRANDOM);
    end_expression(batch);
}

static void apply_mask(struct netlink *batch, uint8_t mask)
{
    begin_expression(batch, "bitwise");
    put_be32_attribute(batch, NFTA_BITWISE_SREG, NFT_REG_1);
    put_be32_attribute(batch, NFTA_BITWISE_DREG, NFT_REG_1);
    put_be32_attribute(batch, NFTA_BITWISE_LEN, 1);
    put_data_attribute(batch, NFTA_BITWISE_MASK, &mask, 1);
    put_data_attribute(batch, NFTA_BITWISE_XOR, &(uint8_t){0}, 1);
    end_expression(batch);
}

static void add_comparison(struct netlink *batch, uint32_t relation, const void *bytes, size_t size)
{
    begin_expression(batch, "cmp");
    put_be32_attribute(batch, NFTA_CMP_SREG, NFT_REG_1);
    put_be32_attribute(batch, NFTA_CMP_OP, relation);
    put_data_attribute(batch, NFTA_CMP_DATA, bytes, size);
    end_expression(batch);
}

static void add_verdict(struct netlink *batch, enum link_block verdict)
{
    if (verdict == LINK_RESETS) { /* packets other than TCP are just dropped */
        begin_expression(batch, "reject");
        put_be32_attribute(batch, NFTA_REJECT_TYPE, NFT_REJECT_TCP_RST);
    } else {
        begin_expression(batch, "immediate");
        put_be32_attribute(batch, NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT);
        netlink_begin_nested(batch, NFTA_IMMEDIATE_DATA);
        netlink_begin_nested(batch, NFTA_DATA_VERDICT);
        put_be32_attribute(batch, NFTA_VERDICT_CODE, verdict == LINK_DROPS ? NF_DROP : NF_ACCEPT);
        netlink_end_nested(batch);
        netlink_end_nested(batch);
    }
    end_expression(batch);
}

static void begin_rule(struct netlink *batch, int command, int flags)
{
    begin_command(batch, command, flags);
    netlink_put_string(batch, NFTA_RULE_TABLE, TABLE);
    netlink_put_string(batch, NFTA_RULE_CHAIN, CHAIN);
}

static void add_rule(struct netlink *batch, struct rule rule)
{
    uint32_t addresses[] = {htonl(LAB_SUBNET + rule.from), htonl(LAB_SUBNET + rule.to)};
    begin_rule(batch, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND);
    netlink_begin_nested(batch, NFTA_RULE_EXPRESSIONS);
    load_header_field(batch, NFT_PAYLOAD_NETWORK_HEADER, offsetof(struct iphdr, saddr),
                      sizeof addresses);
    add_comparison(batch, NFT_CMP_EQ, addresses, sizeof addresses);
    if (rule.flag_mask) {
        load_header_field(batch, NFT_PAYLOAD_NETWORK_HEADER, offsetof(struct iphdr, protocol), 1);
        add_comparison(batch, NFT_CMP_EQ, &(uint8_t){IPPROTO_TCP}, 1);
        load_header_field(batch, NFT_PAYLOAD_TRANSPORT_HEADER, TCP_FLAGS_OFFSET, 1);
        apply_mask(batch, rule.flag_mask);
        add_comparison(batch, NFT_CMP_EQ, &rule.flags, 1);
    }
    if (rule.share) {
        load_random(batch);
        add_comparison(batch, NFT_CMP_LTE, &(uint32_t){htonl(rule.share)}, sizeof rule.share);
    }
    add_verdict(batch, rule.verdict);
    netlink_end_nested(batch);
}

/* Adds the rules for the packets from `from` to `to`. `back` is the opposite direction's link. */
static void add_link_rules(struct netlink *batch, uint32_t from, uint32_t to,
                           const struct lab_link *link, const struct lab_link *back)
{
    uint32_t loss = (uint32_t)(link->loss >> 32);
    /* If the opposite direction answers packets with TCP resets, let those resets pass, even if
     * this link is cut. */
    if (back->packets == LINK_RESETS || back->dials == LINK_RESETS)
        add_rule(batch, (struct rule){from, to, TH_RST, TH_RST, 0, LINK_PASSES});
    if (link->packets != LINK_PASSES) {
        add_rule(batch, (struct rule){from, to, 0, 0, 0, link->packets});
        return;
    }
    if (loss)
        add_rule(batch, (struct rule){from, to, 0, 0, loss, LINK_DROPS});
    if (link->dials != LINK_PASSES)
        add_rule(batch, (struct rule){from, to, TH_SYN | TH_ACK, TH_SYN, 0, link->dials});
}

static bool set_firewall_error(struct error *error)
{
    return refuse(error, "cannot configure the private network's firewall (%s): %s",
                  strerror(errno),
                  errno == EMSGSIZE ? "raise the sysctl net.core.wmem_max to 1048576"
                                    : "the kernel needs nf_tables and nft_reject_ipv4");
}

bool firewall_set(struct firewall *firewall, const struct lab_link *links, struct error *error)
{
    struct netlink batch = {0};
    uint32_t width = firewall->host_count + 1;
    add_batch_delimiter(&batch, NFNL_MSG_BATCH_BEGIN);
    begin_rule(&batch, NFT_MSG_DELRULE, 0); /* deletes all rules of the chain */
    for (uint32_t from = 1; from < width; from++)
        for (uint32_t to = 1; to < width; to++)
            if (from != to)
                add_link_rules(&batch, from, to, &links[from * width + to],
                               &links[to * width + from]);
    add_batch_delimiter(&batch, NFNL_MSG_BATCH_END);

    bool same = batch.bytes.count == firewall->in_force.count &&
                !memcmp(batch.bytes.data, firewall->in_force.data, batch.bytes.count);
    if (!same && !netlink_send(&batch, firewall->kernel)) {
        set_firewall_error(error);
        text_close(&batch.bytes);
        return false;
    }
    text_close(&firewall->in_force);
    firewall->in_force = batch.bytes;
    return true;
}

static bool create_table_and_chain(int kernel, uint32_t hook)
{
    struct netlink batch = {0};
    add_batch_delimiter(&batch, NFNL_MSG_BATCH_BEGIN);
    begin_command(&batch, NFT_MSG_NEWTABLE, NLM_F_CREATE);
    netlink_put_string(&batch, NFTA_TABLE_NAME, TABLE);
    begin_command(&batch, NFT_MSG_NEWCHAIN, NLM_F_CREATE);
    netlink_put_string(&batch, NFTA_CHAIN_TABLE, TABLE);
    netlink_put_string(&batch, NFTA_CHAIN_NAME, CHAIN);
    netlink_begin_nested(&batch, NFTA_CHAIN_HOOK);
    put_be32_attribute(&batch, NFTA_HOOK_HOOKNUM, hook);
    put_be32_attribute(&batch, NFTA_HOOK_PRIORITY, 0);
    netlink_end_nested(&batch);
    /* This rule matches nothing. It loads the kernel's modules now, and not at the first fault. */
    add_rule(&batch, (struct rule){.verdict = LINK_RESETS});
    add_batch_delimiter(&batch, NFNL_MSG_BATCH_END);
    bool added = netlink_send(&batch, kernel);
    text_close(&batch.bytes);
    return added;
}

struct firewall *firewall_open(const struct lab_plan *plan, struct error *error)
{
    int kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER), size = BATCH_MAX;
    if (kernel < 0) {
        set_firewall_error(error);
        return NULL;
    }
    setsockopt(kernel, SOL_SOCKET, SO_SNDBUF, &size, sizeof size);
    struct firewall *firewall = allocate(1, sizeof *firewall);
    *firewall = (struct firewall){.kernel = kernel, .host_count = plan->host_count};
    /* If links have delays, a process (relay.h) holds and resends every packet. Then hook the chain
     * into the router's output path instead of its forwarding path. */
    if (create_table_and_chain(kernel, plan->delays ? NF_INET_LOCAL_OUT : NF_INET_FORWARD))
        return firewall;
    set_firewall_error(error);
    firewall_close(firewall);
    return NULL;
}

void firewall_close(struct firewall *firewall)
{
    if (!firewall)
        return;
    close(firewall->kernel);
    text_close(&firewall->in_force);
    free(firewall);
}
#endif
