package io.minikafka.frontend.kafka.compat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** All scenarios. A subclass starts the broker and sets {@link #target}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
abstract class ScenarioSuite {
  Target target;

  @Nested
  class Producing extends ProduceScenarios {
    Producing() {
      super(target);
    }
  }

  @Nested
  class Fetching extends FetchScenarios {
    Fetching() {
      super(target);
    }
  }

  @Nested
  class OffsetLookup extends ListOffsetsScenarios {
    OffsetLookup() {
      super(target);
    }
  }

  @Nested
  class Idempotence extends IdempotenceScenarios {
    Idempotence() {
      super(target);
    }
  }

  @Nested
  class Discovery extends MetadataScenarios {
    Discovery() {
      super(target);
    }
  }

  @Nested
  class Topics extends TopicScenarios {
    Topics() {
      super(target);
    }
  }

  @Nested
  class Configs extends ConfigScenarios {
    Configs() {
      super(target);
    }
  }

  @Nested
  class GroupConfigs extends GroupConfigScenarios {
    GroupConfigs() {
      super(target);
    }
  }

  @Nested
  class Quotas extends QuotaScenarios {
    Quotas() {
      super(target);
    }
  }

  @Nested
  class Cleanup extends CleanupScenarios {
    Cleanup() {
      super(target);
    }
  }

  @Nested
  class Transactions extends TransactionScenarios {
    Transactions() {
      super(target);
    }
  }

  @Nested
  class Membership extends MembershipScenarios {
    Membership() {
      super(target);
    }
  }

  @Nested
  class ConsumerProtocol extends ConsumerProtocolScenarios {
    ConsumerProtocol() {
      super(target);
    }
  }

  @Nested
  class MixedGroups extends MixedGroupScenarios {
    MixedGroups() {
      super(target);
    }
  }

  @Nested
  class ShareGroups extends ShareScenarios {
    ShareGroups() {
      super(target);
    }
  }

  @Nested
  class ShareProtocol extends ShareProtocolScenarios {
    ShareProtocol() {
      super(target);
    }
  }

  @Nested
  class Commits extends CommitScenarios {
    Commits() {
      super(target);
    }
  }

  @Nested
  class Consumers extends ConsumerScenarios {
    Consumers() {
      super(target);
    }
  }
}
