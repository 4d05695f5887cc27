package engine

import (
	"net/netip"
	"strconv"
	"strings"
)

// mappedBits is the number of bits before the IPv4 address in a mapped IPv6 address.
const mappedBits = 96

// toAddress parses an IP address. IPv4 in the forms ::ffff:10.0.0.1 and ::10.0.0.1 counts as IPv4.
func toAddress(v value) (netip.Addr, bool) {
	address, err := netip.ParseAddr(v.text)
	if err != nil || strings.TrimFunc(address.Zone(), isAlphanumeric) != "" {
		return netip.Addr{}, false
	}
	if strings.HasPrefix(v.text, "::") && strings.Count(v.text, ":") == 2 && strings.Contains(v.text, ".") {
		bytes := address.As16()
		return netip.AddrFrom4([4]byte(bytes[12:])), true
	}
	return address.WithZone("").Unmap(), true
}

func toBlock(v value) (netip.Prefix, bool) {
	text, prefix, hasPrefix := strings.Cut(v.text, "/")
	address, ok := toAddress(valueOf(text))
	bits, err := strconv.Atoi(prefix)
	if !hasPrefix {
		bits, err = address.BitLen(), nil
	}
	if address.Is4() && bits >= mappedBits {
		bits -= mappedBits
	}
	block := netip.PrefixFrom(address, bits)
	return block, ok && err == nil && block.IsValid()
}

func inBlock(address netip.Addr, block netip.Prefix) bool { return block.Contains(address) }
