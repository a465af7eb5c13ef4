using System.Security.Cryptography;
using Holdfast.Agent.DisasterRecovery;
using Holdfast.Agent.Trust;
using Holdfast.Contracts.Keys;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Tests.Trust;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class RecoveryKeyTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private readonly RecoveryKey _first = RecoveryKey.Generate();
    private readonly RecoveryKey _second = RecoveryKey.Generate();

    [Fact]
    public void The_public_half_seals_and_only_its_private_half_opens_under_the_same_name()
    {
        var envelope = RecoveryKey.ParsePublic(_first.PublicKeyPem, "It").Seal([1, 2, 3], "one");

        var keys = RecoveryKey.ParsePrivate($"A note\r\n{_first.ExportPrivateKey()}{_second.ExportPrivateKey()}", "It");

        Assert.Equal([1, 2, 3], keys[0].Open(envelope, "one"));
        Assert.ThrowsAny<CryptographicException>(() => keys[1].Open(envelope, "one"));
        Assert.ThrowsAny<CryptographicException>(() => keys[0].Open(envelope, "two"));
    }

    [Fact]
    public void A_key_of_the_wrong_half_or_curve_is_refused_without_being_quoted()
    {
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        var secret = _first.ExportPrivateKey();
        Action[] attempts =
        [
            () => RecoveryKey.ParsePublic(secret, "It"),
            () => RecoveryKey.ParsePublic(_first.PublicKeyPem + secret, "It"),
            () => RecoveryKey.ParsePublic(other.ExportSubjectPublicKeyInfoPem(), "It"),
            () => RecoveryKey.ParsePrivate(_first.PublicKeyPem, "It"),
            () => RecoveryKey.ParsePrivate(_second.ExportPrivateKey() + secret[..150], "It"),
        ];

        Assert.All(attempts, attempt =>
            Assert.DoesNotContain(secret[80..110], Refused("recovery-key.invalid", attempt), StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_key_is_set_only_once_it_is_saved_and_every_node_can_seal()
    {
        var (name, request) = (_first.Fingerprint, new SetRecoveryKeyRequest(_first.PublicKeyPem, Saved: true));

        Refused("recovery-key.unsaved", () => RecoveryKeyRules.Set(null, name, request with { Saved = false }, 3, Now));
        Refused("format.not-yet", () => RecoveryKeyRules.Set(null, name, request, 2, Now));
        Refused("recovery-key.invalid", () => RecoveryKeyRules.Set(null, _second.Fingerprint, request, 3, Now));
        Assert.Equal(name, RecoveryKeyRules.StatusOf(RecoveryKeyRules.Set(null, name, request, 3, Now)).Fingerprint);
    }

    [Fact]
    public void Replacing_or_removing_a_key_must_name_it_and_keeps_its_fingerprint()
    {
        var first = Set(null, _first, null);
        Assert.Same(first, Set(first, _first, null));
        Refused("recovery-key.changed", () => Set(first, _second, null));

        var second = Set(first, _second, _first.Fingerprint);
        Refused("recovery-key.changed", () => RecoveryKeyRules.Remove(second, _first.Fingerprint, Now));
        var status = RecoveryKeyRules.StatusOf(RecoveryKeyRules.Remove(second, _second.Fingerprint, Now));

        Assert.Null(status.Fingerprint);
        Assert.Equal([_second.Fingerprint, _first.Fingerprint], status.Former.Select(one => one.Fingerprint));
    }

    private static RecoveryKeyRecord Set(RecoveryKeyRecord? present, RecoveryKey key, string? replaces) =>
        RecoveryKeyRules.Set(present, key.Fingerprint, new(key.PublicKeyPem, true, replaces), 3, Now);

    private static string Refused(string code, Action action)
    {
        var error = Assert.Throws<HoldfastException>(action);
        Assert.Equal(code, error.Code);
        return error.Message;
    }
}
