using Holdfast.Lab.Hosts;

namespace Holdfast.EndToEnd.Tests.Labs;

internal static class SealedPasswords
{
    /// <summary>Seals a vault password as the management service does, for a cluster that has none.</summary>
    /// <param name="reference">The password's <c>sealed:ID</c>.</param>
    public static Task SealPasswordAsync(this LabHost host, string reference, string password) =>
        host.ShellAsync(
            $$"""
            curl -s --fail-with-body --unix-socket /run/holdfast/agent.sock http://agent/v1/vault-passwords/seal \
                -H 'Content-Type: application/json' -d '{"reference":"{{reference}}","password":"{{password}}"}'
            """
        );
}
