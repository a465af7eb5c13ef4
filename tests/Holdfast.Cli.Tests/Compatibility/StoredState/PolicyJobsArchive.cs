namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>ceb5af3c's archive, with its hosts powered off.</summary>
public sealed class PolicyJobsArchive : ArchiveSandbox
{
    protected override string Unpack =>
        """
            . "$inputs/protection.sh"
            . "$inputs/retention.sh"
            . "$inputs/policy-jobs.sh"
            install_inputs "$inputs"
            tar -xJf "$inputs/ceb5af3c.tar.xz"
            """;
}
