using Holdfast.Linux.Notify;
using Holdfast.Testing;

namespace Holdfast.Sync.Tests.Locking;

/// <summary>A test that needs root and a kernel that can lock files.</summary>
internal sealed class LockingFactAttribute : FactAttribute
{
    public LockingFactAttribute() => Skip = RootFactAttribute.Problem ?? OpenGate.FindProblem();
}
