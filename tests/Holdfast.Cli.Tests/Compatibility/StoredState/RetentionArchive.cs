namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>448f6733's archive, with its hosts powered off.</summary>
public class RetentionArchive : ArchiveSandbox
{
    // Tests that read the main vault as the release left it use the copy in "stored".
    protected override string Unpack =>
        """
            . "$inputs/protection.sh"
            . "$inputs/retention.sh"
            install_inputs "$inputs"
            tar -xJf "$inputs/448f6733.tar.xz"
            cp -a vault stored
            """;
}
