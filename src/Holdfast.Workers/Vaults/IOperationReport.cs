using Holdfast.Protection.Backups;

namespace Holdfast.Workers.Vaults;

/// <summary>Where a restore or a copy reports: to a terminal or to a job.</summary>
internal interface IOperationReport
{
    void Warn(string message);

    /// <summary>Reports a problem with one file. Called by several threads.</summary>
    void Issue(FileIssue issue);

    /// <summary>Reports the progress until the work ends.</summary>
    Task<T> WhileAsync<T>(Func<Task<T>> work, Func<BackupProgress> progress);
}
