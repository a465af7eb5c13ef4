using System.Net;
using Holdfast.Blocks.Iscsi.Pdus;

namespace Holdfast.Blocks.Iscsi;

/// <summary>Answers text requests, of which only SendTargets is supported (RFC 7143, appendix C).</summary>
/// <param name="local">The address that the initiator connected to.</param>
internal sealed class Discovery(string targetName, IReadOnlyList<IPEndPoint> portals, IPEndPoint local)
{
    public byte[] Answer(Pdu request, int maxBytes)
    {
        if ((request.Flags & (Pdu.Final | Pdu.Continue)) != Pdu.Final)
            throw new IscsiProtocolException("a text request has several parts");

        var pairs = TextKeys.Parse(request.Data).Pairs;
        var reply = TextKeys.Encode(
            pairs.SelectMany(pair => pair.Key == "SendTargets" ? Targets(pair.Value) : [$"{pair.Key}=Reject"])
        );
        return reply.Length <= maxBytes ? reply : throw new IscsiProtocolException("a text response is too long");
    }

    private List<string> Targets(string wanted)
    {
        if (wanted is not ("All" or "") && !IscsiName.Match(targetName, wanted))
            return [];
        var addresses = portals.Where(IsUsable).Prepend(local).Distinct();
        return
        [
            $"TargetName={targetName}",
            .. addresses.Select(address => $"TargetAddress={address},{IscsiOptions.PortalGroupTag}"),
        ];
    }

    private bool IsUsable(IPEndPoint portal) =>
        !portal.Address.Equals(IPAddress.Any)
        && !portal.Address.Equals(IPAddress.IPv6Any)
        && (!IPAddress.IsLoopback(portal.Address) || IPAddress.IsLoopback(local.Address));
}
