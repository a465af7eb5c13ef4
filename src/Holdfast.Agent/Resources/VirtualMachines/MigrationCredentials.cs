using Holdfast.Agent.Trust;

namespace Holdfast.Agent.Resources.VirtualMachines;

/// <summary>Presents the node's certificates to qemu.</summary>
internal static class MigrationCredentials
{
    // The group ffdhe2048 of RFC 7919. Without one, qemu 7.2 spends seconds generating its own for each migration.
    private const string DiffieHellmanGroup = """
        -----BEGIN DH PARAMETERS-----
        MIIBCAKCAQEA//////////+t+FRYortKmq/cViAnPTzx2LnFg84tNpWp4TZBFGQz
        +8yTnc4kmz75fS/jY2MMddj2gbICrsRhetPfHtXV/WVhJDP1H18GbtCFY2VVPe0a
        87VXE15/V8k1mE8McODmi3fipona8+/och3xWKE2rec1MKzKT0g6eXq8CrGCsyT7
        YdEIqUuyyOP7uWrat2DX9GgdT0Kj3jlN9K5W7edjcrsZCwenyO4KbXCeAvzhzffi
        7MA0BM0oNC9hkXL+nOmFg/+OTxIy7vKBg8P+OxtMb61zO7X8vC7CIAXFjvGDfRaD
        ssbzSibBsu/6iGtCOGEoXJf//////////wIBAg==
        -----END DH PARAMETERS-----

        """;

    /// <summary>Links them into a directory under the names that qemu expects, and returns its path.</summary>
    public static string Prepare(NodeKeys? keys, GuestUnit unit)
    {
        if (keys is null)
            throw ResourceFailure.Of("start-failed", "the node has no certificate");

        var directory = Directory.CreateDirectory(Path.Join(unit.RuntimeDirectory, "tls")).FullName;
        (string Name, string File)[] links =
        [
            ("ca-cert.pem", keys.AuthorityFile),
            ("ca-crl.pem", keys.RevocationFile),
            ("server-cert.pem", keys.CertificateFile),
            ("server-key.pem", keys.KeyFile),
            ("client-cert.pem", keys.CertificateFile),
            ("client-key.pem", keys.KeyFile),
        ];
        foreach (var (name, file) in links)
        {
            File.Delete(Path.Join(directory, name));
            File.CreateSymbolicLink(Path.Join(directory, name), Path.GetFullPath(file));
        }

        File.WriteAllText(Path.Join(directory, "dh-params.pem"), DiffieHellmanGroup);
        return directory;
    }
}
