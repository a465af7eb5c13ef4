using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>A member's copy of its database's secrets, and its server certificate.</summary>
internal sealed class MemberCredentials(MemberServices services)
{
    private DatabaseSecrets? _secrets;
    private (long Revision, Task<DatabaseSecrets> Secrets)? _reading;
    private (string[] Hosts, string Authority, ServerCertificate Certificate)? _issued;

    /// <summary>Gets a revision of the stored secrets that these are no older than.</summary>
    public long Revision { get; private set; }

    public ServerCredentials ForServer =>
        new(
            DatabaseSecrets.AdminUser,
            _secrets!.AdminPassword,
            DatabaseSecrets.ReplicationUser,
            _secrets.ReplicationPassword,
            _secrets.TrustedCertificates()
        )
        {
            HistoryPassword = _secrets.HistoryPassword,
        };

    /// <summary>Waits for the store only the first time. Returns whether the secrets have changed since.</summary>
    public async Task<bool> RefreshAsync(MemberView view, CancellationToken cancellationToken)
    {
        var stored = view.Cluster.DatabaseSecrets.GetValueOrDefault(RegistryKeys.DatabaseSecrets + view.Role);
        if (_secrets is null)
            (_secrets, Revision) = (await services.OpenSecrets(view.Role, cancellationToken), stored);
        if (stored != Revision)
            _reading ??= (stored, services.OpenSecrets(view.Role, CancellationToken.None));
        if (_reading is not { Secrets.IsCompleted: true } read)
            return false;

        _reading = null;
        if (!read.Secrets.IsCompletedSuccessfully)
            return false;
        var before = _secrets;
        (_secrets, Revision) = (await read.Secrets, read.Revision);
        return _secrets != before;
    }

    public ServerCertificate CertificateFor(MemberView view)
    {
        string[] hosts = [.. view.Hosts];
        if (
            _issued is not { } issued
            || !issued.Hosts.SequenceEqual(hosts)
            || issued.Authority != _secrets!.CaCertificate
        )
        {
            var (certificate, key) = _secrets!.IssueServerCertificate(view.Node, hosts);
            _issued = issued = (hosts, _secrets.CaCertificate, new(certificate, key));
        }

        return issued.Certificate;
    }
}
