using Holdfast.Cli.Output;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Appliances;

namespace Holdfast.Cli.Appliances;

/// <summary>The text output of the appliance commands. It names the files with passwords, never their content.</summary>
internal static class ApplianceText
{
    public static void WriteStatus(Report report, ApplianceStatus status)
    {
        var signIn = status.OneTimePassword is { } password
            ? $"; sign in as admin with {password} (a one-time password)"
            : "";
        report.Line($"Console:       {status.Console}{signIn}");
        report.Line($"Directory:     {status.Directory} ({SizeText.Format(status.FreeBytes)} free)");
        report.Line($"Vault server:  {status.VaultServer}");
        report.Line();
        var table = new TextTable("CLUSTER", "VAULT", "SNAPSHOTS", "LAST WRITTEN", "RETENTION");
        foreach (var vault in status.Vaults)
        {
            var written = vault.LastWritten is { } at ? Phrases.Instant(at) : Phrases.Nothing;
            var retention = vault.RetentionJob is { } job ? $"job {job}" : "keep all";
            table.Row(vault.Cluster, vault.Url, $"{vault.Snapshots}", written, retention);
        }

        table.Write(report.Out, report.Palette, report.Width);
        foreach (var warning in status.Warnings)
            report.Warn(warning);
    }

    public static void WriteNextSteps(Report report, Appliance appliance, string cluster)
    {
        // The commands are not indented, so that the certificate can be pasted.
        report.Out.Write(
            $"""

            To back up cluster {cluster} to this appliance:

            1. On every node, trust the appliance's certificate.

            cat >/usr/local/share/ca-certificates/holdfast-appliance.crt <<'END'
            {File.ReadAllText(appliance.CertificateFile).Trim()}
            END
            update-ca-certificates

            2. On one node, register the vault. At the two prompts, enter the contents of this machine's
               {appliance.LoginFileOf(cluster)}, then {appliance.PasswordFileOf(cluster)}.

            holdfast vault set {Appliance.VaultName} location={appliance.UrlOf(
                cluster
            )} user={cluster} password=- vaultPassword=-

            3. Add '{Appliance.VaultName}' to the vaults of a policy that has no retention. The cluster cannot delete backups here.

            4. Store a copy of the vault's password away from both. The backups cannot be read without it.

            """
        );
    }
}
