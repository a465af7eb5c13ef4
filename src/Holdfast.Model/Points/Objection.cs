namespace Holdfast.Model.Points;

/// <summary>Why a snapshot neither protects an item nor is chosen for a recovery.</summary>
[Flags]
public enum Objection
{
    None = 0,
    OtherCluster = 1,
    InTrash = 2,
    SafetyCopy = 4,
    InFuture = 8,
    AfterAsOf = 16,
    LacksData = 32,
    Abandoned = 64,
    Suspect = 128,
}
