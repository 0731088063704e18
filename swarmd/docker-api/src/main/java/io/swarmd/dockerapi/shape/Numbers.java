package io.swarmd.dockerapi.shape;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.FloatNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.LongNode;
import java.math.BigInteger;
import java.util.Optional;

/** Numbers within the limits of their type. Integers are never read as floating point. */
enum Numbers implements Values.Located {

  INT32(Integer.MIN_VALUE, Integer.MAX_VALUE) {
    @Override
    Object of(BigInteger number) {
      return number.intValue();
    }
  },

  UINT32(0, 0xFFFF_FFFFL) {
    @Override
    Object of(BigInteger number) {
      return number.intValue();
    }

    @Override
    public JsonNode write(Object value) {
      return new LongNode(Integer.toUnsignedLong((Integer) value));
    }
  },

  INT64(Long.MIN_VALUE, Long.MAX_VALUE) {
    @Override
    Object of(BigInteger number) {
      return number.longValue();
    }
  },

  UINT64(0, -1) {
    @Override
    Object of(BigInteger number) {
      return number.longValue();
    }

    @Override
    public JsonNode write(Object value) {
      long number = (Long) value;
      return number >= 0 ? new LongNode(number) : new BigIntegerNode(new BigInteger(Long.toUnsignedString(number)));
    }
  },

  FLOAT(0, 0) {
    @Override
    public JsonNode write(Object value) {
      return whole((Float) value).orElseGet(() -> new FloatNode((Float) value));
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      return (float) fraction(json, place);
    }
  },

  DOUBLE(0, 0) {
    @Override
    public JsonNode write(Object value) {
      return whole((Double) value).orElseGet(() -> new DoubleNode((Double) value));
    }

    @Override
    public Object read(JsonNode json, FieldLocation place) {
      return fraction(json, place);
    }
  };

  private final BigInteger least;
  private final BigInteger most;

  /** @param most as an unsigned number for unsigned types */
  Numbers(long least, long most) {
    this.least = BigInteger.valueOf(least);
    this.most = least < 0 ? BigInteger.valueOf(most) : new BigInteger(Long.toUnsignedString(most));
  }

  /** Returns the number in the type of the field. */
  Object of(BigInteger number) {
    throw new IllegalStateException("no whole numbers");
  }

  @Override
  public JsonNode write(Object value) {
    return new LongNode(((Number) value).longValue());
  }

  @Override
  public Object read(JsonNode json, FieldLocation place) {
    if (!json.isIntegralNumber()) {
      throw BodyFault.malformed(place + " must be a whole number");
    }
    BigInteger number = json.bigIntegerValue();
    if (number.compareTo(least) < 0 || number.compareTo(most) > 0) {
      throw BodyFault.malformed(place + " must be from " + least + " to " + most);
    }
    return of(number);
  }

  /** Writes whole numbers without a decimal point, as Engines do: some clients rely on it. */
  private static Optional<JsonNode> whole(double value) {
    return value == Math.rint(value) && Math.abs(value) < Integer.MAX_VALUE ? Optional.of(new IntNode((int) value))
        : Optional.empty();
  }

  private static double fraction(JsonNode json, FieldLocation place) {
    if (!json.isNumber()) {
      throw BodyFault.malformed(place + " must be a number");
    }
    return json.doubleValue();
  }
}
