using Holdfast.Vault.Crypto;

namespace Holdfast.Vault.Tests.Crypto;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class KernelKeyringTests
{
    private readonly KernelKeyring _keyring = new();
    private readonly string _name = $"holdfast-test:{Guid.NewGuid():N}";

    [KeyringFact]
    public void What_is_kept_is_read_until_it_is_dropped()
    {
        Assert.Null(_keyring.Read(_name));
        _keyring.Keep(_name, "first"u8, TimeSpan.FromMinutes(5));
        _keyring.Keep(_name, "second"u8, TimeSpan.FromMinutes(5));
        Assert.Equal("second"u8, _keyring.Read(_name).AsSpan());

        _keyring.Drop(_name);
        _keyring.Drop(_name);

        Assert.Null(_keyring.Read(_name));
    }

    [KeyringFact]
    public void It_ends_by_itself_and_is_nobody_elses()
    {
        _keyring.Keep(_name, "secret"u8, TimeSpan.FromMinutes(5));
        try
        {
            // ID FLAGS USAGE TIMEOUT PERMISSIONS UID GID TYPE DESCRIPTION
            var parts = File.ReadLines("/proc/keys").Single(line => line.Contains(_name, StringComparison.Ordinal)).Split(' ', StringSplitOptions.RemoveEmptyEntries);

            Assert.NotEqual("perm", parts[3]);
            Assert.EndsWith("0000", parts[4], StringComparison.Ordinal); // Group and others.
        }
        finally
        {
            _keyring.Drop(_name);
        }
    }

    [KeyringFact]
    public void What_the_kernel_refuses_is_not_kept_and_nothing_fails()
    {
        _keyring.Keep(_name, new byte[40_000], TimeSpan.FromMinutes(5)); // More than it takes of anybody.

        Assert.Null(_keyring.Read(_name));
    }
}
