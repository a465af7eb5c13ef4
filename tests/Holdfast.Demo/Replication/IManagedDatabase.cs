using Holdfast.Lab.Hosts;

namespace Holdfast.Demo.Replication;

/// <summary>A database whose manager can change the primary on request.</summary>
internal interface IManagedDatabase
{
    /// <summary>Makes a standby the primary, and returns when it is.</summary>
    Task SwitchOverAsync(LabHost target);
}
