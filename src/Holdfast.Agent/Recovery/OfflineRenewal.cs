using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Etcd;
using Holdfast.Agent.Events;
using Holdfast.Agent.Local;
using Holdfast.Agent.Membership;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Trust;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Recovery;

/// <summary>
/// Gives a voter a provisional certificate while no node can issue a token. It is signed with the CA key in this
/// voter's copy of the store, which is only read: the same store continues once a majority has done this.
/// </summary>
/// <remarks>The caller holds <see cref="LocalMember.Turn"/>.</remarks>
internal sealed class OfflineRenewal(
    LocalNode local,
    NodeKeys keys,
    NodeCondition condition,
    EtcdSupervisor? member,
    AgentOptions options,
    ILeash leash,
    EventJournal journal,
    ClusterClock time
)
{
    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(3);
    private readonly string _scratch = Path.Combine(options.StateDirectory, "renewal");

    /// <exception cref="HoldfastException">Codes <c>certificate.*</c>.</exception>
    public async Task<string> RenewAsync(Func<string, Task> report, CancellationToken stop)
    {
        if (condition.LockedOut is { } replaced)
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "certificate.locked-out",
                replaced,
                "If that cluster no longer exists, shut down the node at that address and try again."
            );
        if (member is null || !Directory.Exists(Path.Combine(member.DataDirectory, "member")))
            throw NoCopy("it has no copy of the cluster store");
        var ran = await member.IsRunningAsync(stop);
        try
        {
            await member.StopAsync(CancellationToken.None);
            var copy = await ReadCopyAsync(stop);
            await report("read the certificate authority's key from this node's copy of the store");
            return await SignAsync(copy, stop);
        }
        finally
        {
            await member.StopAsideAsync();
            if (ran)
                await member.EnsureRunningAsync(CancellationToken.None);
            DeleteScratch();
        }
    }

    private async Task<string> SignAsync(StoreView copy, CancellationToken stop)
    {
        var now = time.SystemTime;
        using var expired = keys.LoadCertificate();
        var own = ViewBuilder.From(copy).Nodes.GetValueOrDefault(local.Name).Value;
        var authority = OpenAuthority(copy);
        RenewalRules.RequireRegistered(local.Name, own, expired, keys.PublicKey());
        var others = keys.Authorities().Where(one => !ClusterAuthority.HaveSameKey(one, authority.Certificate));
        var isExtended = authority.Certificate.NotAfter < now;
        var signer = isExtended ? authority.Extend(now) : authority;
        var trusted = string.Concat(
            others.Prepend(signer.Certificate).Select(one => one.ExportCertificatePem() + "\n")
        );
        using var certificate = signer.SignProvisional(expired, now);
        await RequireNoQuorumAsync(trusted, certificate, stop);

        keys.InstallCertificate(certificate.ExportCertificatePem());
        keys.WriteAuthorities(trusted);
        var result =
            $"Node {local.Name} has a provisional certificate until {EndOf(certificate)}, "
            + "and renews it as soon as the cluster has quorum. Until then, run 'holdfast node renew-certificate NODE "
            + "--offline' on the other voters. The remaining nodes then renew with --token."
            + (
                isExtended
                    ? $" The certificate authority was extended until {EndOf(signer.Certificate)}."
                        + " When all nodes are up, run 'holdfast cluster authority replace'."
                    : ""
            );
        journal.Add("certificate.renewed-offline", result);
        return result;
    }

    /// <summary>etcd accepts no expired certificate even locally, so the copy is read under a temporary CA.</summary>
    private async Task<StoreView> ReadCopyAsync(CancellationToken stop)
    {
        DeleteScratch();
        var (identity, now) = (local.Identity, time.SystemTime);
        var temporary = new NodeKeys(Path.Combine(_scratch, "reader"));
        var authority = ClusterAuthority.Create(identity.ClusterName, now);
        using var certificate = authority.Sign(temporary.Request(local.Name), local.Name, identity.Address, now);
        temporary.WriteAuthorities(authority.Certificate.ExportCertificatePem());
        temporary.InstallCertificate(certificate.ExportCertificatePem());
        var reader = new EtcdSupervisor(
            identity,
            temporary,
            options.StateDirectory,
            local.StoreProfile,
            leash,
            time,
            journal
        );
        return await StoreCopy.ReadStoppedAsync(reader, Path.Combine(_scratch, "store"), time, stop);
    }

    private ClusterAuthority OpenAuthority(StoreView copy)
    {
        try
        {
            var secret = copy.Records[RegistryKeys.AuthorityKey].Value;
            return keys.OpenAuthority(
                keys.LoadClusterKey(),
                RegistryJson.Decode(secret, RegistryJson.Default.SealedSecret)
            );
        }
        catch (Exception error) when (error is CryptographicException or KeyNotFoundException)
        {
            throw NoCopy("its copy of the cluster store has no key of the certificate authority that it can open");
        }
    }

    /// <summary>A cluster with quorum decides itself who returns. Only a valid certificate can ask it.</summary>
    private async Task RequireNoQuorumAsync(string trusted, X509Certificate2 certificate, CancellationToken stop)
    {
        var candidate = new NodeKeys(_scratch);
        File.CreateSymbolicLink(candidate.KeyFile, Path.GetFullPath(keys.KeyFile));
        candidate.WriteAuthorities(trusted);
        candidate.InstallCertificate(certificate.ExportCertificatePem());
        using var http = PeerClient.ForNode(candidate, AskLimit);
        var identity = local.Identity;
        var answers = await Task.WhenAll(
            identity.Voters.Where(address => address != identity.Address).Select(AskAsync)
        );
        if (answers.FirstOrDefault(address => address is not null) is { } quorate)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "certificate.token-needed",
                $"The voter at {quorate} has quorum, so node {local.Name} cannot renew its certificate offline.",
                $"Instead, {CertificateExpiry.TokenAdvice(identity.Node)}"
            );

        async Task<string?> AskAsync(string address)
        {
            var uri = new UriBuilder("https", address, identity.ApiPort, "v1/peer/standing").Uri;
            var standing = await PeerClient.TryGetAsync(http, uri, PeerJson.Default.PeerStanding, AskLimit, stop);
            return standing is { Quorate: true } ? address : null;
        }
    }

    private HoldfastException NoCopy(string cause) =>
        new(
            ErrorKind.Conflict,
            "certificate.no-copy",
            $"Node {local.Name} cannot renew its certificate offline: {cause}.",
            "Use --offline on the voters that have a copy. Once they have quorum, "
                + CertificateExpiry.TokenAdvice(local.Name.Value)
        );

    private static string EndOf(X509Certificate2 certificate) => $"{certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}";

    private void DeleteScratch()
    {
        if (Directory.Exists(_scratch))
            Directory.Delete(_scratch, recursive: true);
    }
}
