namespace Strongroom.Kms;

/// <summary>Why the KMS does not serve.</summary>
internal sealed record KmsOutage(string Text, KmsObstacle Obstacle = KmsObstacle.Other)
{
    public static KmsOutage Starting { get; } = new("it is just starting", KmsObstacle.Starting);

    public static KmsOutage Reading { get; } = new("it is reading its records", KmsObstacle.Starting);

    public string Sentence => $"the KMS does not serve: {Text}";
}
