using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Cluster.Data;
using Holdfast.Configuration;
using static Holdfast.Configuration.Jobs.JobProperties;

namespace Holdfast.Contracts.Jobs;

/// <summary>A vault that a job opens.</summary>
/// <param name="Key">The key that names it, for messages.</param>
public sealed record JobVault(string Location, string PasswordFile, string? KeyCache = null, string Key = "vault")
{
    internal static IReadOnlyList<PropertyRule> Properties { get; } =
    [
        Text("vault", "The vault: a directory, rest:URL, s3:URL, sftp:HOST:PATH or rclone:REMOTE:PATH."),
        Text(
            "password-file",
            "The vault's password file, at the same absolute path on every node, or sealed:ID from 'holdfast vault list'."
        ),
        Text(
            "key-cache",
            "Temporarily cache the key derived from the password in the account's kernel keyring, so that the next run starts sooner: on (the default) or off."
        ),
    ];

    /// <summary>Identifies the location by a number that fits into a run's figure.</summary>
    public long Digest()
    {
        var location = DataRecords.WithoutLogin(Location).TrimEnd('/');
        return BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(location)));
    }

    internal static JobVault Read(JobOptionsReader reader) =>
        new(
            reader.Required("vault", "the job needs a vault"),
            reader.RequiredPasswordFile("password-file", "the job needs the vault's password file"),
            reader.Choice("key-cache", "on", "off")
        );

    internal JobOptionsWriter Write(JobKind kind) =>
        new JobOptionsWriter(kind).Add("vault", Location).Add("password-file", PasswordFile).Add("key-cache", KeyCache);
}
