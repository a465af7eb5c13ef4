namespace Holdfast.Agent.Status;

/// <summary>How much of the cluster a status describes.</summary>
internal enum StatusScope
{
    Whole,

    /// <summary>Without the jobs whose summaries follow from the store and the rest of the status.</summary>
    Outline,
}
