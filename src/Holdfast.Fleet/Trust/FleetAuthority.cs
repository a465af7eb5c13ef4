using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Fleet.Storage;

namespace Holdfast.Fleet.Trust;

/// <param name="Next">The CA that replaces <paramref name="Authority"/> once every machine trusts it.</param>
/// <param name="Hosts">The host of each URL that the server has had. Machines may still use any of them.</param>
internal sealed record ServerRecord(
    StoredAuthority Authority,
    StoredAuthority? Next = null,
    IReadOnlyList<string>? Hosts = null
);

/// <param name="Pem">The CAs that machines must trust.</param>
/// <param name="Fingerprint">Identifies the CA that signed <paramref name="Certificate"/>.</param>
internal sealed record AuthorityState(
    ServerRecord Record,
    string Pem,
    string PemSha256,
    string Fingerprint,
    DateTimeOffset Expires,
    SslStreamCertificateContext Certificate,
    DateTimeOffset Issued
);

/// <summary>The fleet's CA, its replacement, and the server certificate.</summary>
internal sealed class FleetAuthority
{
    private static readonly TimeSpan RenewAfter = TimeSpan.FromDays(90);
    private readonly Lock _lock = new();
    private readonly FleetServerOptions _options;
    private readonly FleetSecret _secret;

    /// <exception cref="HoldfastException"><c>fleet.record-damaged</c>.</exception>
    public FleetAuthority(FleetServerOptions options, FleetSecret secret, List<string> warnings)
    {
        (_options, _secret) = (options, secret);
        var record = RecordFile.Read(FilePath, StoredJson.Default.ServerRecord);
        if (record is null && Directory.Exists(Path.Join(options.DataDirectory, "machines")))
            throw RecordFile.Damaged(FilePath, "It is missing, but the directory has machines.");

        var host = options.Url?.IdnHost ?? options.Listen[0].Address.ToString();
        if (record is null)
        {
            State = Save(new(NewAuthority(), Hosts: [host]));
            return;
        }

        var isKnown = record.Hosts?.Contains(host) == true;
        State = Open(isKnown ? record : record with { Hosts = [.. record.Hosts ?? [], host] });
        try
        {
            if (!isKnown)
                RecordFile.Write(FilePath, State.Record, StoredJson.Default.ServerRecord);
        }
        catch (IOException error)
        {
            // A server with a full disk must start, so that it can prune and restore.
            warnings.Add($"The host {host} was not saved in {FilePath}, and the next start retries: {error.Message}");
        }
    }

    public AuthorityState State { get; private set; }

    private string FilePath => Path.Join(_options.DataDirectory, "server.json");

    /// <returns>False if a replacement is already under way.</returns>
    public bool TryBeginReplacement()
    {
        lock (_lock)
        {
            if (State.Record.Next is not null)
                return false;
            State = Save(State.Record with { Next = NewAuthority() });
            return true;
        }
    }

    /// <summary>Completes a replacement that no machine delays, and renews the server certificate.</summary>
    public void Advance(Func<bool> isAwaited)
    {
        lock (_lock)
        {
            if (State.Record.Next is { } next && !isAwaited())
                State = Save(State.Record with { Authority = next, Next = null });
            else if ((_options.Time.GetUtcNow() - State.Issued).Duration() > RenewAfter)
                State = Open(State.Record);
        }
    }

    private StoredAuthority NewAuthority() =>
        Certificates.CreateAuthority(_secret.AuthorityPassword, _options.Time.GetUtcNow());

    private AuthorityState Save(ServerRecord record)
    {
        var state = Open(record);
        RecordFile.Write(FilePath, record, StoredJson.Default.ServerRecord);
        return state;
    }

    private AuthorityState Open(ServerRecord record)
    {
        var (certificate, key) = record.Authority;
        using var authority = X509Certificate2.CreateFromEncryptedPem(certificate, key, _secret.AuthorityPassword);
        var hosts = _options.Listen.Select(place => place.Address.ToString()).Concat(record.Hosts ?? []);
        var now = _options.Time.GetUtcNow();
        var issued = Certificates.Issue(authority, hosts.Distinct(), now);
        var pem = record.Next is { } next ? $"{certificate}\n{next.Certificate}\n" : $"{certificate}\n";
        return new(
            record,
            pem,
            FleetSecret.Hash(pem),
            Convert.ToHexStringLower(SHA256.HashData(authority.RawData)),
            authority.NotAfter.ToUniversalTime(),
            SslStreamCertificateContext.Create(issued, null, offline: true),
            now
        );
    }
}
