using Holdfast.Linux.Native;

namespace Holdfast.Linux.Accounts;

/// <summary>
/// Makes root's current thread create files for another user, until it is disposed. Unlike a later <c>chown</c>, that
/// leaves no file of root after a crash. The thread keeps its capabilities: the caller checks permissions.
/// </summary>
public readonly unsafe ref struct FileCreator
{
    private const int CloneFileSystem = 0x200;
    private const uint CapabilityVersion = 0x20080522;

    private readonly uint _user;
    private readonly uint _group;
    private readonly uint _umask;

    public FileCreator(uint user, uint group, uint umask)
    {
        var header = stackalloc uint[] { CapabilityVersion, 0 };
        var capabilities = stackalloc uint[6];
        if (LibC.unshare(CloneFileSystem) != 0) // The umask is shared by all threads until then.
            throw Errno.Failure("unshare");
        if (LibC.capget(header, capabilities) != 0)
            throw Errno.Failure("capget");
        (_umask, _group, _user) = (LibC.umask(umask), LibC.setfsgid(group), LibC.setfsuid(user));
        if (LibC.capset(header, capabilities) == 0)
            return;

        var failure = Errno.Failure("capset");
        Dispose();
        throw failure;
    }

    public void Dispose() => _ = (LibC.setfsuid(_user), LibC.setfsgid(_group), LibC.umask(_umask));
}
