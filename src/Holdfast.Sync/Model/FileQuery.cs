using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Model;

/// <summary>Searches an index for existing files, without reading any.</summary>
/// <param name="Size">Their length. Without a link group, files under 4 KiB need not be found.</param>
/// <param name="Hash">If given, only files whose recorded hash is this one.</param>
/// <param name="LinkGroup">If not 0, only files of this link group, in path order.</param>
/// <param name="Limit">The most files to return, from 1 to <see cref="MaxLimit"/>.</param>
public readonly record struct FileQuery(long Size, BlobId? Hash = null, long LinkGroup = 0, int Limit = 1)
{
    public const int MaxLimit = 16;
}
